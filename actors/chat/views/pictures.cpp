// Pictures, by room and message ID. They have their own read model, so that they stay out of the row cache, and
// only the replicas of the room's shard store them. A report has its own copy, in the chat read model.

#include <bitvelocity/picture.hpp>
#include <bitvelocity/view.hpp>
#include <string>
#include <string_view>
#include <utility>

#include "actors/chat/chat.hpp"
#include "actors/chat/contracts/room.hpp"
#include "actors/chat/contracts/stored.hpp"
#include "actors/chat/views/keys.hpp"
#include "actors/chat/views/queries.hpp"

namespace bv::chat {
namespace {

using stored::picture_row;

/// If both regions have accepted the message, the choice of its picture must not depend on which arrives first.
result<void> store_picture(rows& db, const happened<room::picture_attached>& fact) {
  return db.update<picture_row>(keys::picture(fact.id, fact.event.message_id), [&](picture_row& picture) {
    const auto& content = fact.event.content;
    if (!picture.deleted && (picture.content.empty() || content < picture.content)) picture.content = content;
  });
}

result<void> delete_picture(rows& db, const happened<room::message_deleted>& fact) {
  db.put(keys::picture(fact.id, fact.event.message_id), picture_row{.deleted = true});
  return {};
}

/// The media type comes from the file's signature and never from the sender.
result<queries::bv_chat_picture> picture_at(const table& db, const std::string& key) {
  BV_ASSIGN(const auto picture, queries::row_or_default<picture_row>(db, key));
  auto file = decode_picture(db.plain(picture.content));
  if (!file) return queries::unknown("picture_unknown", "the message has no picture");
  return queries::bv_chat_picture{std::move(file->media_type), std::move(file->content)};
}

result<queries::bv_chat_picture> get_picture(const queries::get_bv_chat_picture& query, const table& db) {
  return picture_at(db, keys::picture(query.room, query.message_id));
}

}  // namespace

result<queries::bv_chat_picture> queries::get_report_picture(const get_bv_chat_report_picture& query, const table& db) {
  return picture_at(db, keys::report_picture(query.report));
}

domain_view make_pictures_view() {
  return view(std::string(pictures_view_name), revision{4})
      .on<room::contract>(store_picture)
      .on<room::contract>(delete_picture)
      .query<get_picture>()
      .per_shard<room::contract>()
      .mergeable()
      .uncached_rows();
}

}  // namespace bv::chat
