#pragma once

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <string>
#include <string_view>

namespace bv::storefront {

inline constexpr std::string_view published_name = "bv_storefront";

std::unique_ptr<runtime::projection> make_published();
std::unique_ptr<runtime::query_handler> make_get_frame(common::view_handle view);
std::unique_ptr<runtime::query_handler> make_get_legal_text(common::view_handle view);

/// The address at which the deciding entity's tenant wants to be notified of orders. Empty if there is none.
std::string merchant_email(const runtime::context& ctx);
/// False if the read model's table shows that the event's tenant has no such address.
bool may_have_merchant_email(const runtime::projection_view& view, const runtime::logged_event& event);

}  // namespace bv::storefront
