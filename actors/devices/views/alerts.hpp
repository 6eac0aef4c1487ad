#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <string_view>

namespace bv::devices {

std::unique_ptr<runtime::projection> make_alerts();
std::unique_ptr<runtime::query_handler> make_list_alerts(common::view_handle alerts);

/// Of one device, or of the tenant if `device` is empty.
std::uint64_t open_alerts(const runtime::asking& from, std::string_view tenant, std::string_view device);

}  // namespace bv::devices
