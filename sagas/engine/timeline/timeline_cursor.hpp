#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>

#include "base/text/split.hpp"

namespace bv::sagas {

/// The next event to show, and where the run stood after it.
struct timeline_cursor {
  std::uint64_t version = 0, iteration = 0;
  bool compensating = false;

  [[nodiscard]] std::string text() const {
    return std::to_string(version) + "." + std::to_string(iteration) + (compensating ? ".1" : ".0");
  }

  static std::optional<timeline_cursor> parse(const std::string& text) {
    const auto parts = split(text, '.');
    if (parts.size() != 3) return std::nullopt;
    timeline_cursor cursor{.compensating = parts[2] == "1"};
    std::from_chars(parts[0].data(), parts[0].data() + parts[0].size(), cursor.version);
    std::from_chars(parts[1].data(), parts[1].data() + parts[1].size(), cursor.iteration);
    return cursor.text() == text ? std::optional(cursor) : std::nullopt;
  }
};

}  // namespace bv::sagas
