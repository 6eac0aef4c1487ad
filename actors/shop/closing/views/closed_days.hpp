// The read model of the end-of-day job. A checkout has none of its events.
//
//   s/<tenant>                            the job's state
//   d/<tenant>/<date>                     a closed day
//   e/<tenant>/<time><payment>/<refund>   a refund of a payment
#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <memory>
#include <string_view>

namespace bv::closing {

std::unique_ptr<runtime::projection> make_closed_days();
std::unique_ptr<runtime::query_handler> make_list_closed_days(common::view_handle view);
std::unique_ptr<runtime::query_handler> make_get_open_day(common::view_handle view);
std::unique_ptr<runtime::query_handler> make_check_books(common::view_handle view);

inline bytes refunds_prefix(std::string_view tenant) { return common::row_key('e', {tenant, ""}); }

/// A query does not wait for a read model that has stopped or is being rebuilt, but a day must not be closed with its
/// old rows. Errors: `view_stopped`, `projection_not_ready`.
result<void> require_current(const runtime::projection_view& view);

}  // namespace bv::closing
