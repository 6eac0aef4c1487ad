// The queue of open reports. A report's row has a copy of the message, which edits and deletions do not reach. The copy
// is encrypted with the author's key, so erasing the author still makes it unreadable.

#include "actors/chat/views/reports.hpp"

#include <bitvelocity/stamp.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/chat/contracts/stored.hpp"
#include "actors/chat/views/keys.hpp"
#include "actors/chat/views/message_rows.hpp"
#include "actors/chat/views/queries.hpp"

namespace bv::chat {
namespace {

using stored::open_reports_row;
using stored::report_row;

/// Shows nothing of a private room but its ID and the reported message.
result<queries::bv_chat_open_report> present_report(const table& db, const report_row& row) {
  using queries::row_or_default;
  const auto& submitted = row.report;
  const auto& copy = row.message;
  BV_ASSIGN(const auto summary, row_or_default<stored::room_row>(db, keys::room(submitted.room)));
  BV_ASSIGN(const auto author, row_or_default<stored::profile_row>(db, keys::profile(copy.author)));
  BV_ASSIGN(const auto reporter, row_or_default<stored::profile_row>(db, keys::profile(submitted.reporter)));
  BV_ASSIGN(const auto current, queries::find_message(db, submitted.room, submitted.message_id));
  const bool is_readable = summary.kind == room::room_kind::public_ && !summary.closed;
  return queries::bv_chat_open_report{.id = row.id,
                                      .room = submitted.room,
                                      .room_kind = summary.kind,
                                      .room_name = is_readable ? summary.name : "",
                                      .message_id = submitted.message_id,
                                      .author = copy.author,
                                      .author_name = author.name,
                                      .text = copy.text,
                                      .posted_at = time_of_stamp(copy.stamp),
                                      .picture = copy.has_picture ? std::optional(copy.picture) : std::nullopt,
                                      .edited = current && current->edit_stamp > copy.edit_stamp,
                                      .deleted = !current || current->deleted,
                                      .reporter = submitted.reporter,
                                      .reporter_name = reporter.name,
                                      .reason = submitted.reason,
                                      .note = submitted.note,
                                      .reported_at = row.at};
}

}  // namespace

result<void> on_report_submitted(rows& db, const happened<report::submitted>& fact) {
  auto evt = fact.event;
  const stored::picture_row picture{std::exchange(evt.picture, {})};
  const std::string id(fact.id);
  BV_ASSIGN(auto message, load_message(db, evt.room, evt.message_id));
  message.reactions.clear();
  if (message.has_picture) db.put(keys::report_picture(id), picture);
  db.put(keys::report(sortable(fact.at), id), report_row{id, evt, fact.at, std::move(message)});
  db.put(keys::report_index(id), stored::report_index_row{fact.at});
  return db.update<open_reports_row>(keys::open_reports(evt.reporter), [&](open_reports_row& open) {
    open.reports.push_back({id, evt.room, evt.message_id});
  });
}

result<void> on_report_closed(rows& db, const happened<report::closed>& fact) {
  BV_ASSIGN(const auto index, db.get<stored::report_index_row>(keys::report_index(fact.id)));
  const auto key = keys::report(sortable(index.at), fact.id);
  BV_ASSIGN(const auto row, db.get<report_row>(key));
  db.remove(key);
  db.remove(keys::report_index(fact.id));
  db.remove(keys::report_picture(fact.id));
  return db.update<open_reports_row>(keys::open_reports(row.report.reporter), [&](open_reports_row& open) {
    std::erase_if(open.reports, [&](const auto& listed) { return listed.id == fact.id; });
  });
}

result<queries::bv_chat_reports_page> queries::list_reports(const list_bv_chat_reports& query, const table& db) {
  bv_chat_reports_page page;
  const auto take = [&](std::string_view, const report_row& row) -> result<bool> {
    BV_ASSIGN(auto item, present_report(db, row));
    page.items.push_back(std::move(item));
    return true;
  };
  BV_ASSIGN(page.next_cursor, db.page<report_row>(key_range{keys::reports()}, query.cursor, query.limit, take));
  return page;
}

}  // namespace bv::chat
