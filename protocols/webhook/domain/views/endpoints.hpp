#pragma once

#include "runtime/common/query_of.hpp"

namespace bv::webhooks {

std::unique_ptr<runtime::projection> make_endpoints();
/// Asked with no tenant, as only the node itself can, it lists those of all.
std::unique_ptr<runtime::query_handler> make_list_webhooks(common::view_handle endpoints);
std::unique_ptr<runtime::query_handler> make_list_attempts(common::view_handle endpoints);

}  // namespace bv::webhooks
