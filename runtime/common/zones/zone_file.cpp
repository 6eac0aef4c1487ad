// A TZif file (RFC 8536) has a block with 32-bit times, a block with 64-bit times, and a footer. The footer is a POSIX TZ
// string such as "CET-1CEST,M3.5.0,M10.5.0/3", and gives the clock changes after the last one that the blocks list.
#include "runtime/common/zones/zone_file.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace bv::common {
namespace {

namespace chrono = std::chrono;

constexpr std::size_t zone_header_size = 44, zone_type_size = 6;
constexpr chrono::hours zone_offset_max{26};
constexpr chrono::sys_seconds first_zone_time = chrono::sys_days{chrono::year{1} / 1 / 1};
constexpr chrono::sys_seconds last_zone_time = chrono::sys_days{last_zone_year / 12 / 31};

std::uint64_t big_endian_number(std::string_view digits) {
  std::uint64_t number = 0;
  for (const char digit : digits) number = number << 8 | static_cast<unsigned char>(digit);
  return number;
}

struct zone_block {
  std::string_view times, type_indexes, types;
};

/// Removes a header and its data from the front of `rest`.
std::optional<zone_block> take_zone_block(std::string_view& rest, std::size_t time_size) {
  if (rest.size() < zone_header_size || !rest.starts_with("TZif") || rest[4] < '2') return std::nullopt;
  const auto count = [&](std::size_t index) { return big_endian_number(rest.substr(20 + 4 * index, 4)); };
  const auto flags = count(0) + count(1), leap_seconds = count(2), times = count(3), types = count(4);
  const auto size = times * (time_size + 1) + types * zone_type_size + count(5) + flags;
  if (leap_seconds > 0 || types == 0 || size > rest.size() - zone_header_size) return std::nullopt;
  const auto data = rest.substr(zone_header_size, size);
  rest.remove_prefix(zone_header_size + size);
  return zone_block{data.substr(0, times * time_size), data.substr(times * time_size, times),
                    data.substr(times * (time_size + 1), types * zone_type_size)};
}

std::optional<chrono::seconds> offset_of_type(const zone_block& block, std::size_t index) {
  if (index >= block.types.size() / zone_type_size) return std::nullopt;
  const chrono::seconds offset{
      static_cast<std::int32_t>(big_endian_number(block.types.substr(index * zone_type_size, 4)))};
  return chrono::abs(offset) <= zone_offset_max ? std::optional(offset) : std::nullopt;
}

/// When clocks change each year: "M3.5.0/2", "J60" or "59".
struct yearly_change {
  char form = 0;  ///< 'M'; 'J' counts days from 1 without 29 February; 0 counts all days from 0
  unsigned month = 0, week = 0, day = 0;
  chrono::seconds time = chrono::hours{2};

  /// The local time before the change.
  [[nodiscard]] chrono::sys_seconds in(chrono::year year) const {
    const chrono::sys_days new_year = year / 1 / 1;
    if (form == 0) return new_year + chrono::days{day} + time;
    if (form == 'J') return new_year + chrono::days{year.is_leap() && day >= 60 ? day : day - 1} + time;
    const chrono::weekday weekday{day};
    const auto year_month = year / chrono::month{month};
    return (week == 5 ? chrono::sys_days{year_month / weekday[chrono::last]}
                      : chrono::sys_days{year_month / weekday[week]}) +
           time;
  }
};

/// After a mistake it returns values that are in range, and is_complete() is false.
class zone_footer_reader {
 public:
  explicit zone_footer_reader(std::string_view text) : rest_(text) {}

  [[nodiscard]] bool is_complete() const { return valid_ && rest_.empty(); }
  [[nodiscard]] bool is_at(char letter) const { return rest_.starts_with(letter); }

  /// "CET" or "<-03>".
  void skip_name() {
    const bool quoted = take('<');
    const auto size = std::min(rest_.find_first_of(quoted ? ">" : "0123456789+-,"), rest_.size());
    rest_.remove_prefix(size);
    valid_ = valid_ && size > 0 && (!quoted || take('>'));
  }

  /// [+-]HOURS[:MINUTES[:SECONDS]]
  chrono::seconds time(unsigned hours_max) {
    const bool negative = take('-');
    if (!negative) take('+');
    chrono::seconds total = chrono::hours{number(0, hours_max)};
    if (take(':')) total += chrono::minutes{number(0, 59)};
    if (take(':')) total += chrono::seconds{number(0, 59)};
    return negative ? -total : total;
  }

  /// POSIX counts offsets westwards.
  chrono::seconds offset() { return -time(24); }

  yearly_change change() {
    yearly_change read;
    expect(',');
    if (take('M')) {
      read.form = 'M';
      read.month = number(1, 12);
      expect('.');
      read.week = number(1, 5);
      expect('.');
      read.day = number(0, 6);
    } else {
      if (take('J')) read.form = 'J';
      read.day = number(read.form == 'J' ? 1 : 0, 365);
    }
    if (take('/')) read.time = time(167);
    return read;
  }

 private:
  bool take(char letter) {
    if (!is_at(letter)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  void expect(char letter) { valid_ = take(letter) && valid_; }

  unsigned number(unsigned min, unsigned max) {
    unsigned value = 0;
    const auto parsed = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
    rest_.remove_prefix(static_cast<std::size_t>(parsed.ptr - rest_.data()));
    valid_ = valid_ && parsed.ec == std::errc{} && value >= min && value <= max;
    return std::clamp(value, min, max);
  }

  std::string_view rest_;
  bool valid_ = true;
};

/// Adds the footer's changes after `after`. False if it is malformed.
bool add_yearly_changes(std::string_view footer, chrono::sys_seconds after, zone_rules& rules) {
  if (footer.empty()) return true;
  zone_footer_reader reader(footer);
  reader.skip_name();
  const auto standard = reader.offset();
  if (reader.is_complete()) return true;
  reader.skip_name();
  const auto summer = reader.is_at(',') ? standard + chrono::hours{1} : reader.offset();
  const auto start = reader.change();
  const auto end = reader.change();
  if (!reader.is_complete()) return false;
  const auto first_year = chrono::year_month_day{chrono::floor<chrono::days>(after)}.year();
  for (auto year = first_year; year <= last_zone_year; ++year) {
    zone_rules::change first{start.in(year)-standard, summer}, second{end.in(year)-summer, standard};
    if (second.at < first.at) std::swap(first, second);
    for (const auto& [at, offset] : {first, second})
      if (at > after) rules.add(at, offset);
  }
  return true;
}

}  // namespace

void zone_rules::add(std::chrono::sys_seconds at, std::chrono::seconds offset) {
  while (!changes.empty() && changes.back().at >= at) changes.pop_back();
  if (offset != (changes.empty() ? first_offset : changes.back().offset)) changes.push_back({at, offset});
}

std::optional<zone_rules> parse_zone_file(std::string_view contents) {
  constexpr std::size_t time_size = 8;
  if (!take_zone_block(contents, time_size / 2)) return std::nullopt;
  const auto block = take_zone_block(contents, time_size);
  if (!block || contents.size() < 2 || !contents.starts_with('\n') || !contents.ends_with('\n')) return std::nullopt;
  const auto first_offset = offset_of_type(*block, 0);
  if (!first_offset) return std::nullopt;
  zone_rules rules{*first_offset, {}};
  auto last_change = first_zone_time;
  for (std::size_t index = 0; index < block->type_indexes.size(); ++index) {
    const auto offset = offset_of_type(*block, static_cast<unsigned char>(block->type_indexes[index]));
    if (!offset) return std::nullopt;
    const chrono::seconds time{
        static_cast<std::int64_t>(big_endian_number(block->times.substr(index * time_size, time_size)))};
    last_change = std::clamp(chrono::sys_seconds{time}, first_zone_time, last_zone_time);
    rules.add(last_change, *offset);
  }
  if (!add_yearly_changes(contents.substr(1, contents.size() - 2), last_change, rules)) return std::nullopt;
  return rules;
}

}  // namespace bv::common
