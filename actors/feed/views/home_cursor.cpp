#include "actors/feed/views/home_cursor.hpp"

#include <array>
#include <charconv>

namespace bv::feed {
namespace {

constexpr int base = 36;
constexpr std::size_t fixed_fields = 5;
constexpr char newer_mark = 'n', older_mark = 'o';

}  // namespace

std::string to_text(const home_cursor& cursor) {
  std::string text(1, cursor.newer ? newer_mark : older_mark);
  const auto append = [&](std::uint64_t number) {
    std::array<char, 16> digits{};
    text.append(".").append(digits.data(), std::to_chars(digits.begin(), digits.end(), number, base).ptr);
  };
  for (const auto number : {cursor.top, cursor.below, cursor.posts_shown,
                            static_cast<std::uint64_t>(cursor.promotion_until.ns), cursor.promotion_number})
    append(number);
  for (const auto number : cursor.pending) append(cursor.top - number);
  return text;
}

result<home_cursor> parse_home_cursor(std::string_view text) {
  if (!text.starts_with(newer_mark) && !text.starts_with(older_mark)) return invalid_cursor();
  std::vector<std::uint64_t> fields;
  const char* const end = text.data() + text.size();
  for (const char* next = text.data() + 1; next != end;) {
    const auto parsed = std::from_chars(next + 1, end, fields.emplace_back(), base);
    if (*next != '.' || parsed.ec != std::errc{}) return invalid_cursor();
    next = parsed.ptr;
  }
  if (fields.size() < fixed_fields || fields.size() > fixed_fields + window_size) return invalid_cursor();
  const timestamp until{static_cast<std::int64_t>(fields[3])};
  home_cursor cursor{text.starts_with(newer_mark), fields[0], fields[1], fields[2], until, fields[4]};
  for (std::size_t i = fixed_fields; i < fields.size(); ++i) cursor.pending.push_back(cursor.top - fields[i]);
  return cursor;
}

}  // namespace bv::feed
