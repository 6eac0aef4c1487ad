#pragma once

#include "runtime/common/query_of.hpp"

namespace bv::notifications {

std::unique_ptr<runtime::projection> make_outbox();
/// Without a tenant, as only the node itself can ask, it lists the letters of all.
std::unique_ptr<runtime::query_handler> make_list_letters(common::view_handle view);
std::unique_ptr<runtime::query_handler> make_preview_letter(common::view_handle view);

}  // namespace bv::notifications
