#pragma once

#include <memory>

#include "protocols/edge/contract_book.hpp"
#include "runtime/log/event_log.hpp"
#include "runtime/query.hpp"

namespace bv::webhook {

/// The query ListWebhooks, with the lag of each endpoint. `log` and `contracts` must outlive it.
std::shared_ptr<const runtime::query_handler> with_lag(std::shared_ptr<const runtime::query_handler> list,
                                                       runtime::event_log& log, const edge::contract_book& contracts);

}  // namespace bv::webhook
