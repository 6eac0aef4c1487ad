#include "runtime/progress/dormant_cursors.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "base/hash.hpp"

namespace bv::runtime {
namespace {

constexpr std::string_view every_kind = "*";

std::string kind_name(std::string_view type, std::uint16_t ordinal) {
  return std::string(type) + "/" + std::to_string(ordinal);
}

std::vector<std::string> kind_names(std::span<const event_interest> interests) {
  if (interests.empty()) return {std::string(every_kind)};
  std::vector<std::string> names;
  for (const auto& interest : interests) {
    if (interest.ordinals.empty()) names.push_back(interest.type);
    for (const auto ordinal : interest.ordinals) names.push_back(kind_name(interest.type, ordinal));
  }
  return names;
}

/// Never 0. It includes the epoch, because a restore or a promotion brings events that the previous run has not seen.
storage::event_offset run_id(storage::event_offset start, std::uint64_t epoch) {
  return storage::event_offset{hash64(std::to_string(start.value) + "/" + std::to_string(epoch)) | 1U};
}

/// The kinds that a subscription wanted in one run of the node.
struct recorded_kinds {
  storage::journal& journal;
  std::string name;
  storage::event_offset run;

  [[nodiscard]] std::string cursor_of(std::string_view kind) const { return name + "/" + std::string(kind); }
  [[nodiscard]] bool is_complete() const { return journal.read_cursor(name, {}) == run; }
  /// True if it cannot be read.
  [[nodiscard]] bool has(std::string_view kind) const {
    return journal.read_cursor(cursor_of(kind), {}).value_or(run) == run;
  }
  [[nodiscard]] bool wants(const logged_event& event) const {
    return has(every_kind) || has(event.entity.type()) || has(kind_name(event.entity.type(), event.ordinal));
  }

  /// A crash keeps the first of these writes, so the mark of completeness is removed first and written last.
  void write(const std::vector<std::string>& kinds) const {
    journal.write_cursor(name, {}, {});
    for (const auto& kind : kinds) journal.write_cursor(cursor_of(kind), {}, run);
    journal.write_cursor(name, {}, run);
  }
};

storage::event_offset skip_unwanted(event_log& log, storage::shard_id shard, storage::event_offset after,
                                    const recorded_kinds& kinds) {
  constexpr std::size_t page_size_bytes = std::size_t{64} << 10U;
  while (after < log.end(shard)) {
    const auto page = log.read_kept(shard, after, page_size_bytes, {});
    if (!page) break;  // the subscription reports it
    for (const auto& event : page->events)
      if (kinds.wants(event)) return storage::event_offset{event.offset.value - 1};
    after = page->through;
  }
  return after;
}

}  // namespace

void locate_subscriptions(std::span<log_follower> followers, storage::journal& journal, event_log& log) {
  constexpr std::size_t searched_bytes_max = std::size_t{64} << 20U;
  for (auto& follower : followers) {
    if (follower.name.empty()) continue;
    const event_selection selection{follower.wanted};
    follower.passed.clear();
    for (storage::shard_id shard{0}; shard.value < log.shard_count(); ++shard.value) {
      if (!log.holds(shard)) {
        follower.passed.emplace_back();
        continue;
      }
      const auto cursor = journal.read_cursor(follower.name, shard).value_or(storage::event_offset{});
      const auto start = find_selected(log, shard, cursor, selection, searched_bytes_max);
      follower.passed.push_back(start ? start->after : cursor);
    }
  }
}

result<void> pass_dormant_events(const deployments& node, event_log& stored, const upcasting_log& converted,
                                 storage::cursor_writer& cursors) {
  const std::string prefix(deployment_cursor_prefix);
  BV_ASSIGN(const auto starts, node.journal.read_cursor(prefix + "starts", {}));
  for (const auto& handler : node.handlers) {
    const auto kinds = kind_names(converted.with_replaced(handler->interests()));
    const recorded_kinds previous{node.journal, prefix + "wants/" + handler->name(), run_id(starts, stored.epoch())};
    const bool wants_more =
        previous.is_complete() && !std::ranges::all_of(kinds, [&](const auto& kind) { return previous.has(kind); });
    for (storage::shard_id shard{0}; wants_more && shard.value < stored.shard_count(); ++shard.value) {
      BV_ASSIGN(const auto cursor, node.journal.read_cursor(handler->name(), shard));
      if (const auto position = skip_unwanted(stored, shard, cursor, previous); position > cursor)
        cursors.write(handler->name(), shard, position);
    }
    recorded_kinds{node.journal, previous.name, run_id(starts.next(), stored.epoch())}.write(kinds);
  }
  return {};
}

}  // namespace bv::runtime
