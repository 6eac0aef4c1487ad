// Reports of messages. views/reports.cpp keeps the evidence.

#include "actors/chat/contracts/report.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "actors/chat/rules/lookups.hpp"
#include "actors/chat_aggregates.hpp"

namespace bv::chat::report {
namespace {

constexpr std::size_t open_reports_per_user_max = 50;

bool caller_can_read(const context& ctx, const std::string& room_id) {
  return lookup_member(ctx, room_id, ctx.principal) ||
         lookup<stored::marker_row>(ctx, view_name, keys::directory(room_id));
}

/// Empty if the message has none.
result<std::string> picture_of(const context& ctx, const std::string& room_id, const stored::message_row& message) {
  if (!message.has_picture) return std::string();
  auto picture = lookup<stored::picture_row>(ctx, pictures_view_name, keys::picture(room_id, message.id));
  if (picture && !picture->content.empty()) return std::move(picture->content);
  return unknown("message_unknown", "the message's picture is not available yet; retry shortly");
}

}  // namespace

decision<event> decide(const state&, const submit& cmd, const context& ctx) {
  BV_TRY(require_upgraded(ctx));
  if (ctx.version > 0) return rejected("report_exists", "a report with this ID exists");
  const auto message = lookup_message(ctx, cmd.room, cmd.message_id);
  if (!message || !caller_can_read(ctx, cmd.room))
    return unknown("message_unknown", "the room has no such message, or you cannot read it");
  if (message->deleted) return rejected("message_deleted", "the message was deleted");
  const auto open = lookup_or_default<stored::open_reports_row>(ctx, keys::open_reports(ctx.principal)).reports;
  const auto is_same = [&](const auto& listed) {
    return listed.room == cmd.room && listed.message_id == cmd.message_id;
  };
  if (std::ranges::any_of(open, is_same)) return rejected("already_reported", "you have already reported this message");
  if (open.size() >= open_reports_per_user_max)
    return rejected("too_many_reports", "you have 50 open reports; wait until staff have reviewed some");
  BV_ASSIGN(auto picture, picture_of(ctx, cmd.room, *message));
  return std::vector<event>{
      submitted{cmd.room, cmd.message_id, std::string(ctx.principal), cmd.reason, cmd.note, std::move(picture)}};
}

decision<event> decide(const state& current, const close&, const context& ctx) {
  if (ctx.version == 0) return unknown("report_unknown", "there is no such report");
  return current.closed ? std::vector<event>{} : std::vector<event>{closed{std::string(ctx.principal)}};
}

void evolve(state& current, const submitted& evt) { current = {evt.room, evt.message_id, evt.reporter}; }
void evolve(state& current, const closed&) { current.closed = true; }

}  // namespace bv::chat::report

bv::aggregate bv::chat::make_report() { return make_aggregate<report::contract>(); }
