// Counts, sums, minimums and maximums over tumbling and sliding windows of event time (docs/concepts/windows.md).
//
//     constexpr bv::window_series spending{.name = "spending", .pane = 1min, .keep = 24h};
//
//     return spending.add(all, fact.id, fact.at, {{"points", fact.event.points}});              // in an event handler
//     BV_ASSIGN(const auto hours, spending.read(all, query.card, {.size = 1h, .count = 24}));   // in a query
//
// The results do not depend on the order of the events, so a rebuild gives the same numbers, and the read model may
// declare `per_entity_order`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace bv {

class rows;
class table;

/// The time of an event. A `timestamp` converts to it: pass `fact.at`, or `{fact.event.measured_at, fact.at}`.
struct event_time {
  event_time(timestamp at) : occurred(at), recorded(at) {}
  event_time(timestamp occurred_at, timestamp recorded_at) : occurred(occurred_at), recorded(recorded_at) {}

  timestamp occurred;  ///< selects the window; a time after `recorded` counts as `recorded`
  timestamp recorded;  ///< when the node stored the event
};

/// One value of a measure, such as `{"points", 20}`. `{"orders"}` only counts.
struct window_sample {
  std::string_view name;  ///< at most 64 bytes
  std::int64_t value = 1;
};

/// The samples of one measure. `sum` wraps around, so it is exact whenever the true sum fits.
struct window_summary {
  std::string name;
  std::int64_t count = 0, sum = 0, min = 0, max = 0;

  friend bool operator==(const window_summary&, const window_summary&) = default;
};

struct time_window {
  timestamp begin, end;                        ///< `end` is exclusive
  bool is_expired = false;                     ///< part of it is no longer kept, so it has no summaries
  std::vector<window_summary> summaries = {};  ///< of the measures that have samples, ordered by name

  /// All numbers are 0 if the measure has no samples.
  [[nodiscard]] window_summary of(std::string_view name) const;

  friend bool operator==(const time_window&, const time_window&) = default;
};

/// `count` windows of one size. They end at multiples of `step`, counted from Monday, 1970-01-05, and the last one ends
/// at the first such time after `at`. `size` and `step` must be multiples of `pane`, and at most `keep`.
struct window_query {
  duration size = {};
  duration step = {};                ///< default: `size`, which gives tumbling windows; less gives sliding windows
  std::size_t count = 1;             ///< at most 2,000, and `count * size` at most 100,000 panes
  std::optional<timestamp> at = {};  ///< default: the time of the request
  std::string_view zone = {};        ///< default: UTC; otherwise `size` and `step` are whole days of this IANA zone
};

/// A series stores one row for each key and pane that has samples, apart from the read model's own rows. A key is any
/// text of at most 1,000 bytes. Raise the read model's revision after a change. Every error is `window_invalid`, or one
/// of storage; an event handler must return it.
struct window_series {
  std::string_view name;                      ///< unique in its read model, and without "/"
  duration pane = {};                         ///< the resolution: whole seconds that divide a day
  duration keep = {};                         ///< a multiple of `pane`, at most 10,080 panes
  std::optional<duration> lateness_max = {};  ///< how long after it occurred an event still counts; default: `keep`

  /// Whether the members are valid. The other functions check it too.
  [[nodiscard]] result<void> check() const;

  /// Whether `add` ignores an event with this time.
  [[nodiscard]] bool is_too_late(event_time time) const;

  /// Adds samples to the key's windows. A pane or a window can have 256 measures.
  result<void> add(rows& all, std::string_view key, event_time time, std::span<const window_sample> list) const;
  result<void> add(rows& all, std::string_view key, event_time time, std::initializer_list<window_sample> list) const;

  /// Removes all rows of the key. It looks up each kept pane.
  result<void> remove(rows& all, std::string_view key) const;

  /// The key's windows, oldest first, including empty ones. It reads each pane of their range at most once.
  result<std::vector<time_window>> read(const table& all, std::string_view key, const window_query& query) const;
};

}  // namespace bv
