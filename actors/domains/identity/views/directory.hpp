#pragma once

#include "actors/common/query_of.hpp"

namespace bv::identity {

std::unique_ptr<runtime::projection> make_directory();
std::unique_ptr<runtime::query_handler> make_list_people(common::view_handle directory);
std::unique_ptr<runtime::query_handler> make_my_keys(common::view_handle directory);
std::unique_ptr<runtime::query_handler> make_list_keys(common::view_handle directory);

}  // namespace bv::identity
