// A forced promotion can lose the last commands of the old primary, but not their effects outside: an invoice was sent,
// a card was charged. The node's settings tell domains about the latest one, so that they can allow for that.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "runtime/facts.hpp"
#include "runtime/settings.hpp"

namespace bv::runtime {

struct forced_promotion {
  std::uint64_t epoch = 0;  ///< the restore epoch that it started: its time in milliseconds
  timestamp cut_at;         ///< commands after this time may be lost
};

inline constexpr std::string_view forced_promotion_row = "bv_forced_promotion";

/// A region's site calls this with the latest forced promotion of its record, even if planned ones followed.
inline void set_forced_promotion(settings& chosen, const forced_promotion& latest) {
  chosen.insert_or_assign(std::string(forced_promotion_row),
                          std::to_string(latest.epoch) + " " + std::to_string(latest.cut_at.ns));
}

/// Nothing if there has been none, or the node has no region.
inline std::optional<forced_promotion> find_forced_promotion(const facts& known) {
  const auto row = known.find(settings_name, forced_promotion_row);
  if (!row) return std::nullopt;
  forced_promotion latest;
  const char* const end = row->data() + row->size();
  const char* const separator = std::from_chars(row->data(), end, latest.epoch).ptr;
  if (separator != end) std::from_chars(separator + 1, end, latest.cut_at.ns);
  return latest;
}

}  // namespace bv::runtime
