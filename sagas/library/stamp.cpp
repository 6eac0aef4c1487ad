// The hybrid logical clock of Kulkarni et al., "Logical Physical Clocks" (2014), with the counter in the time's lowest
// digits: an event in the same nanosecond as its predecessor, or after a step back of the clock, takes the next one.
#include <fmt/core.h>

#include <algorithm>
#include <bitvelocity/stamp.hpp>
#include <charconv>
#include <limits>

#include "runtime/mirror/region_number.hpp"

namespace bv {

std::string next_stamp(std::string_view previous, const runtime::context& ctx) {
  return next_stamp(previous, ctx.now, runtime::region_number(ctx.known));
}

std::string next_stamp(std::string_view previous, timestamp now, std::uint16_t region) {
  const auto previous_ns = std::min(time_of_stamp(previous).ns, std::numeric_limits<std::int64_t>::max() - 1);
  return fmt::format("{:016x}{:04x}", std::max(now.ns, previous_ns + 1), region);
}

bool is_stamp(std::string_view text) {
  return text.size() == stamp_length && text.front() < '8' &&
         text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

timestamp time_of_stamp(std::string_view stamp) {
  constexpr std::size_t time_digits = 16;
  const auto digits = stamp.substr(0, time_digits);
  timestamp time;
  if (is_stamp(stamp)) std::from_chars(digits.data(), digits.data() + digits.size(), time.ns, 16);
  return time;
}

}  // namespace bv
