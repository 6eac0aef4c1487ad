#pragma once

#include "runtime/common/query_of.hpp"

namespace bv::identity {

std::unique_ptr<runtime::projection> make_directory();
/// The account's e-mail address as it is stored, for the queries of other domains; nothing if there is no such account.
std::optional<std::string> find_account_email(const runtime::asking& from, std::string_view tenant,
                                              std::string_view principal);
std::unique_ptr<runtime::query_handler> make_list_people(common::view_handle directory);
std::unique_ptr<runtime::query_handler> make_my_keys(common::view_handle directory);
std::unique_ptr<runtime::query_handler> make_list_keys(common::view_handle directory);

}  // namespace bv::identity
