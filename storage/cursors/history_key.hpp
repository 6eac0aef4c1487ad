// The cursor history (storage/backup/cursors.hpp) is stored among the journal's cursors, so it becomes durable no later
// than the move that it records:
//
//   history/since                      in shard 0: when the history began, in nanoseconds
//   history/held                       when this shard's history began, if the node did not always hold the shard
//   history/{interval}/{subscription}  the cursor's earlier value plus 1, because 0 means "absent"
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace bv::storage {

/// Part of the stored names: never change it.
inline constexpr duration cursor_history_interval = std::chrono::seconds{1};
inline constexpr std::string_view history_prefix = "history/", history_since = "history/since";
inline constexpr std::string_view history_held = "history/held";

inline std::int64_t history_interval_of(timestamp time) { return time.ns / cursor_history_interval.count(); }

struct history_key {
  std::int64_t interval = 0;
  std::string_view subscription;
};

inline std::string history_name(const history_key& key) {
  return std::string(history_prefix) + std::to_string(key.interval) + "/" + std::string(key.subscription);
}

/// The result refers to `name`.
inline std::optional<history_key> parse_history_key(std::string_view name) {
  if (!name.starts_with(history_prefix)) return std::nullopt;
  name.remove_prefix(history_prefix.size());
  const auto slash = name.find('/');
  if (slash == name.npos) return std::nullopt;
  history_key key{0, name.substr(slash + 1)};
  const auto digits = name.substr(0, slash);
  std::from_chars(digits.data(), digits.data() + digits.size(), key.interval);
  return key;
}

}  // namespace bv::storage
