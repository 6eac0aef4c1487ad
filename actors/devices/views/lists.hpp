#pragma once

#include <bitvelocity/toolkit/projection.hpp>

/// The queries of the registry.
namespace bv::devices {

std::unique_ptr<runtime::query_handler> make_list_devices(common::view_handle registry);
std::unique_ptr<runtime::query_handler> make_list_groups(common::view_handle registry);
std::unique_ptr<runtime::query_handler> make_list_rules(common::view_handle registry);
std::unique_ptr<runtime::query_handler> make_list_shelves(common::view_handle registry);

}  // namespace bv::devices
