// Pictures, by room and message ID. They have their own read model, so that they stay out of the row cache, and
// only the replicas of the room's shard store them. That shard does not know which messages have been reported, so the
// picture of a deleted message is kept, as in the log. Only an open report of that message returns it.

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
  return db.update<picture_row>(join_key({fact.id, fact.event.message_id}), [&](picture_row& picture) {
    const auto& content = fact.event.content;
    if (picture.content.empty() || content < picture.content) picture.content = content;
  });
}

result<void> delete_picture(rows& db, const happened<room::message_deleted>& fact) {
  return db.update<picture_row>(join_key({fact.id, fact.event.message_id}),
                                [](picture_row& picture) { picture.deleted = true; });
}

/// The media type comes from the file's signature and never from the sender.
result<queries::bv_chat_picture> picture_file_of(const table& db, const picture_row& picture) {
  auto file = decode_picture(db.plain(picture.content));
  if (!file) return queries::unknown("picture_unknown", "the message has no picture");
  return queries::bv_chat_picture{std::move(file->media_type), std::move(file->content)};
}

result<queries::bv_chat_picture> get_picture(const queries::get_bv_chat_picture& query, const table& db) {
  BV_ASSIGN(auto picture, queries::row_or_default<picture_row>(db, join_key({query.room, query.message_id})));
  if (picture.deleted) picture.content.clear();
  return picture_file_of(db, picture);
}

result<queries::bv_chat_picture> get_evidence(const queries::get_bv_chat_report_picture& query, const table& db) {
  const auto index = db.lookup<stored::report_index_row>(view_name, keys::report_index(query.report));
  const auto open =
      index ? db.lookup<stored::report_row>(view_name, keys::report(sortable(index->at), query.report)) : std::nullopt;
  if (!open || !open->message.has_picture || open->message.deleted) return picture_file_of(db, {});
  BV_ASSIGN(const auto picture,
            queries::row_or_default<picture_row>(db, join_key({open->report.room, open->report.message_id})));
  return picture_file_of(db, picture);
}

}  // namespace

domain_view make_pictures_view() {
  return view("bv_chat_pictures", revision{3})
      .on<room::contract>(store_picture)
      .on<room::contract>(delete_picture)
      .query<get_picture>()
      .query<get_evidence>()
      .per_shard<room::contract>()
      .mergeable()
      .uncached_rows();
}

}  // namespace bv::chat
