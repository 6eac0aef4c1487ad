// A position in a home timeline. It holds all the state of a reading, so any node can continue it.
#pragma once

#include <bitvelocity/rows.hpp>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace bv::feed {

/// The number of posts that are ranked together.
inline constexpr std::size_t window_size = 200;

struct home_cursor {
  bool newer = false;       ///< the page holds the posts above `top`
  std::uint64_t top = 0;    ///< the newest number that the reading covers
  std::uint64_t below = 0;  ///< the posts below this number are unread; 0 if there are none
  std::uint64_t posts_shown = 0;
  /// The last promotion that was shown.
  timestamp promotion_until = {};
  std::uint64_t promotion_number = 0;
  /// The rest of a ranked window, the next post last.
  std::vector<std::uint64_t> pending = {};
};

/// Numbers in base 36, joined by dots: at most 3,000 characters.
std::string to_text(const home_cursor& cursor);
/// Error: `cursor_invalid`.
result<home_cursor> parse_home_cursor(std::string_view text);

}  // namespace bv::feed
