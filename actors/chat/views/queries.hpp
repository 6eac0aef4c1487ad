// The queries of the chat read model. The API gateway has already checked that the caller may read the room, and it
// decrypts the $Bv.personal fields of each response.
#pragma once

#include <bitvelocity/rows.hpp>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/chat/contracts/bv_chat.hpp"
#include "actors/chat/contracts/stored.hpp"

namespace bv::chat::queries {

// message_queries.cpp
result<bv_chat_history> list_messages(const list_bv_chat_messages& query, const table& db);
result<bv_chat_message_result> get_message(const get_bv_chat_message& query, const table& db);
result<bv_chat_search_page> search_messages(const search_bv_chat_messages& query, const table& db);
/// A message as it is quoted in a reply or in the list of rooms; `std::nullopt` if there is none.
result<std::optional<bv_chat_preview>> preview_of(const table& db, std::string_view room_id,
                                                  std::string_view message_id);
result<std::optional<stored::message_row>> find_message(const table& db, std::string_view room_id,
                                                        std::string_view message_id);

// reactions.cpp
/// Sorted by emoji.
result<std::vector<bv_chat_reaction>> reactions_to(const table& db, std::string_view room_id,
                                                   const stored::message_row& message);

// pictures.cpp
result<bv_chat_picture> get_report_picture(const get_bv_chat_report_picture& query, const table& db);

// reports.cpp
result<bv_chat_reports_page> list_reports(const list_bv_chat_reports& query, const table& db);

// my_rooms.cpp
result<bv_chat_my_rooms> list_my_rooms(const list_bv_chat_rooms& query, const table& db);

// room_queries.cpp
bv_chat_person person_of(const table& db, std::string_view user_id, const stored::profile_row& profile);
result<bv_chat_person> find_person(const table& db, std::string_view user_id);
/// The end of the user's latest timeout in the room.
result<timestamp> timeout_in(const table& db, std::string_view room_id, const stored::room_row& summary,
                             std::string_view user_id);
result<bv_chat_public_rooms_page> list_public_rooms(const list_bv_chat_public_rooms& query, const table& db);
result<bv_chat_members_page> list_members(const list_bv_chat_members& query, const table& db);
result<bv_chat_users_page> list_bans(const list_bv_chat_bans& query, const table& db);
result<bv_chat_users_page> find_users(const find_bv_chat_users& query, const table& db);
result<bv_chat_presence> get_presence(const get_bv_chat_presence& query, const table& db);

/// Returns the row, or a default-constructed row if the key is absent.
template <class Row>
result<Row> row_or_default(const table& db, std::string_view key) {
  BV_ASSIGN(auto row, db.find<Row>(key));
  return std::move(row).value_or(Row{});
}

}  // namespace bv::chat::queries
