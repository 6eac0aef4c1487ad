#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/query.hpp"

namespace bv::edge {

/// The last signal of each entity, name and sender, until it expires. Not thread-safe.
class signal_table {
 public:
  static constexpr std::size_t usual_signals_max = 250'000;
  static constexpr std::size_t senders_listed_max = 1000;

  explicit signal_table(std::size_t signals_max = usual_signals_max) : signals_max_(signals_max) {}

  /// A full table drops the signal that expires first.
  void put(const entity_key& entity, std::string_view name, runtime::active_signal signal, timestamp now);
  /// Ordered by sender.
  [[nodiscard]] std::vector<runtime::active_signal> active(const entity_key& entity, std::string_view name,
                                                           timestamp now) const;

 private:
  const std::size_t signals_max_;
  std::map<std::string, runtime::active_signal> by_key_;
  std::set<std::pair<timestamp, std::string_view>> by_expiry_;  ///< views of the keys of `by_key_`
};

}  // namespace bv::edge
