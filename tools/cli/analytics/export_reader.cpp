#include "tools/cli/analytics/export_reader.hpp"

#include <algorithm>
#include <future>
#include <string>
#include <utility>

#include "protocols/command_line/log_reading.hpp"
#include "protocols/rpc/waiting.hpp"

namespace bv::tools {
namespace {

constexpr std::chrono::seconds export_progress_interval{2};
/// A node reads nothing of a shard from this offset on. It serves a slow reader in the order of the shards, so new
/// events in finished shards could otherwise starve the others.
constexpr storage::event_offset beyond_any_log{std::uint64_t{1} << 60};

tl::unexpected<error> export_interrupted(const std::string& why) {
  return failure(error_kind::unavailable, "export_interrupted", why + "; run the command again to continue");
}

tl::unexpected<error> export_log_differs(const std::string& why) {
  return failure(error_kind::conflict, "export_log_differs",
                 why + "; connect to an up-to-date node of the exported cluster, or export to a new directory");
}

}  // namespace

result<void> export_reader::start(const export_state& state, std::vector<runtime::event_interest> wanted) {
  request_.wanted = std::move(wanted);
  BV_ASSIGN(end_, end_of_log(node_, how_));
  position_ = {std::vector<storage::event_offset>(end_.offsets.size()), end_.epoch};
  if (!state.cursor.empty()) BV_TRY(resume(state));
  events_before_ = runtime::total_of(position_);
  return {};
}

result<void> export_reader::resume(const export_state& state) {
  BV_ASSIGN(const auto stored, runtime::parse_cursor(state.cursor));
  // The first page says where the node continues, which is earlier if a restore has undone events.
  auto resumed = follow(stored, [&](const rpc::followed_events& page) -> result<bool> {
    BV_ASSIGN(position_, runtime::parse_cursor(page.cursor));
    return false;
  });
  if (!resumed && resumed.error().code == "bad_cursor")
    return export_log_differs("the node's log has other shards or another restore history than this export");
  if (!resumed) return resumed;
  if (!has_reached(position_, stored))
    return failure(error_kind::conflict, "export_diverged",
                   "a restore or promotion has undone " +
                       std::to_string(runtime::total_of(stored) - runtime::total_of(position_)) +
                       " events that this export had read, so its files may have rows that no longer exist; export to "
                       "a new directory");
  if (lacks_last_event(state))
    return export_log_differs("the node does not have the last exported event, version " +
                              std::to_string(state.last_version) + " of " + state.last_entity);
  BV_ASSIGN(end_, end_of_log(node_, how_));  // reading a history has let the node catch up with its cluster
  if (!has_reached(end_, position_)) return export_log_differs("the export is ahead of the node's log");
  return {};
}

/// A cursor does not identify its cluster. An error proves nothing: the event may have been deleted since.
bool export_reader::lacks_last_event(const export_state& state) const {
  const auto entity = entity_key::parse(state.last_entity);
  if (!entity) return false;
  const auto events = rpc::answer_to<std::vector<runtime::logged_event>>(
      [&](auto answer) { node_.history(*entity, state.last_version - 1, 1, std::move(answer)); }, how_.timeout);
  return events && (events->empty() || events->front().at != state.last_time);
}

bool export_reader::is_finished() const { return has_reached(position_, end_); }

result<void> export_reader::read_batch(const event_handler& add) {
  while (!is_finished()) {
    const auto has_room = read_pages(add);
    if (has_room && !*has_room) break;
    if (!has_room) BV_TRY(skip_dropped(has_room.error()));
  }
  return {};
}

result<bool> export_reader::read_pages(const event_handler& add) {
  const auto& goal = end_.offsets;
  auto after = position_;
  for (std::size_t shard = 0; shard < goal.size(); ++shard)
    if (after.offsets[shard] >= goal[shard]) after.offsets[shard] = beyond_any_log;
  bool has_room = true;
  const auto take_page = [&](const rpc::followed_events& page) -> result<bool> {
    BV_ASSIGN(const auto cursor, runtime::parse_cursor(page.cursor, goal.size()));
    if (cursor.epoch != position_.epoch) return export_interrupted("the cluster has been restored or promoted");
    bool is_past_goal = false;
    for (const auto& event : page.events) {
      is_past_goal = event.offset > goal[event.shard.value];
      if (is_past_goal) continue;
      BV_ASSIGN(has_room, add(event));
    }
    for (std::size_t shard = 0; shard < goal.size(); ++shard)
      position_.offsets[shard] = std::min(cursor.offsets[shard], goal[shard]);
    report_progress();
    return has_room && !is_past_goal && !is_finished();
  };
  BV_TRY(follow(after, take_page));
  return has_room;
}

result<void> export_reader::skip_dropped(const error& cause) {
  if (cause.code != "offset_dropped" || request_.skips_dropped) return failure(cause);
  if (!may_skip_dropped_)
    return failure(error_kind::not_found, "offset_dropped",
                   "retention has deleted events that this export lacks: " + cause.message +
                       ". Add --skip-dropped to continue without them");
  request_.skips_dropped = true;
  how_.remark("skipping dropped events; the first gap: " + cause.message);
  return {};
}

result<void> export_reader::follow(const runtime::log_cursor& after,
                                   const std::function<result<bool>(const rpc::followed_events&)>& use) {
  request_.after = runtime::to_text(after);
  std::promise<result<void>> done;
  auto outcome = done.get_future();
  bool is_done = false;
  // Its destructor waits for a call in progress, so the handler may refer to the variables above.
  const auto subscription = node_.follow(request_, [&](const result<rpc::followed_events>& page) {
    if (is_done) return;
    const auto more = page ? use(*page) : result<bool>(failure(page.error()));
    is_done = !more || !*more;
    if (is_done) done.set_value(more ? result<void>() : failure(more.error()));
  });
  // Silence alone means nothing: a node sends no page while it passes over events that are not selected.
  while (outcome.wait_for(how_.timeout) != std::future_status::ready) {
    const auto end = end_of_log(node_, how_);
    if (!end) return export_interrupted("the node has stopped responding");
    if (!has_reached(*end, end_)) return export_interrupted("the node's log has become shorter");
  }
  return outcome.get();
}

void export_reader::report_progress() {
  const auto now = std::chrono::steady_clock::now();
  if (now - reported_at_ < export_progress_interval) return;
  reported_at_ = now;
  how_.remark("read " + std::to_string(runtime::total_of(position_) - events_before_) + " of " +
              std::to_string(runtime::total_of(end_) - events_before_) + " events");
}

}  // namespace bv::tools
