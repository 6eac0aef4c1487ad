// A block is a count followed by columns of integers. A column is cut into groups of 64. Each group stores its minimum,
// and the distance of each entry from that minimum in as many bits as the largest needs ("frame of reference").
//
// Times and values are stored as differences, so a regular clock and a constant value take no bits. Values become
// integers at the smallest decimal scale that fits the whole block (numbers.hpp), and otherwise keep their bits.
//
// If a point has nanoseconds or an exact value, the block has the flag `detailed` and two more columns: the nanoseconds
// in their common unit, and indexes into a list of the distinct exact values.
#include "actors/devices/telemetry/rules/blocks.hpp"

#include <algorithm>
#include <bit>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <initializer_list>
#include <map>
#include <numeric>

#include "actors/devices/telemetry/contracts/numbers.hpp"

namespace bv::telemetry {
namespace {

using column = std::vector<std::int64_t>;

constexpr std::size_t group_size = 64;
/// Wider entries are stored in 64 bits, so that an entry and a partial byte always fit one word.
constexpr unsigned packed_bits_max = 56;

void put_group(bytes& out, std::span<const std::int64_t> group) {
  const auto [low, high] = std::ranges::minmax(group);
  auto width = static_cast<unsigned>(std::bit_width(static_cast<std::uint64_t>(wrapping_subtract(high, low))));
  if (width > packed_bits_max) width = 64;
  storage::put_varint(out, zigzag(low));
  if (group.size() == 1) return;
  out.push_back(static_cast<char>(width));
  if (width == 0) return;
  std::uint64_t pending = 0;
  unsigned pending_bits = 0;
  for (const auto entry : group) {
    pending |= static_cast<std::uint64_t>(wrapping_subtract(entry, low)) << pending_bits;
    for (pending_bits += width; pending_bits >= 8; pending_bits -= 8, pending >>= 8)
      out.push_back(static_cast<char>(pending));
  }
  if (pending_bits > 0) out.push_back(static_cast<char>(pending));
}

void take_group(storage::decoder& in, std::span<std::int64_t> group) {
  const auto low = unzigzag(in.varint());
  const unsigned width = group.size() == 1 ? 0 : in.fixed<std::uint8_t>();
  const auto size_bytes = (group.size() * width + 7) / 8;
  if ((width > packed_bits_max && width != 64) || size_bytes > in.rest.size()) in.ok = false;
  if (!in.ok) return;
  const auto mask = width == 64 ? ~std::uint64_t{0} : (std::uint64_t{1} << width) - 1;
  std::uint64_t pending = 0;
  unsigned pending_bits = 0;
  const char* next = in.rest.data();
  for (auto& entry : group) {
    for (; pending_bits < width; pending_bits += 8)
      pending |= std::uint64_t{static_cast<std::uint8_t>(*next++)} << pending_bits;
    entry = wrapping_add(low, static_cast<std::int64_t>(pending & mask));
    pending = width == 64 ? 0 : pending >> width;
    pending_bits -= width;
  }
  in.rest.remove_prefix(size_bytes);
}

void put_column(bytes& out, std::span<const std::int64_t> entries) {
  for (std::size_t at = 0; at < entries.size(); at += group_size)
    put_group(out, entries.subspan(at, std::min(group_size, entries.size() - at)));
}

void take_column(storage::decoder& in, std::span<std::int64_t> entries) {
  for (std::size_t at = 0; at < entries.size(); at += group_size)
    take_group(in, entries.subspan(at, std::min(group_size, entries.size() - at)));
}

void put_differences(bytes& out, column entries) {
  for (auto i = entries.size() - 1; i > 0; --i) entries[i] = wrapping_subtract(entries[i], entries[i - 1]);
  storage::put_varint(out, zigzag(entries.front()));
  put_column(out, std::span(entries).subspan(1));
}

column take_differences(storage::decoder& in, std::size_t count) {
  column entries(count);
  entries.front() = unzigzag(in.varint());
  take_column(in, std::span(entries).subspan(1));
  for (std::size_t i = 1; i < count; ++i) entries[i] = wrapping_add(entries[i], entries[i - 1]);
  return entries;
}

std::int64_t wrapping_multiply(std::uint64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(a * static_cast<std::uint64_t>(b));
}

/// The largest of these that divides all times is their unit.
constexpr std::array<std::int64_t, 7> time_units{1, 10, 100, second_ms, 10 * second_ms, minute_ms, hour_ms};

/// Added to the scale and the time unit, which share a byte.
constexpr unsigned detailed_flag = 0x80;

/// Writes the count, the value scale and the times.
template <class Entry>
void put_head(bytes& out, std::span<const Entry> entries, unsigned scale) {
  auto unit = time_units.size() - 1;
  for (const auto& entry : entries)
    while (unit > 0 && entry.at_ms % time_units[unit] != 0) --unit;
  column times(entries.size());
  for (std::size_t i = 0; i < times.size(); ++i) times[i] = entries[i].at_ms / time_units[unit];
  storage::put_varint(out, entries.size());
  out.push_back(static_cast<char>(unit * 16 + scale));
  put_differences(out, std::move(times));
}

/// Empty if the block is malformed.
column take_head(storage::decoder& in, unsigned& scale, bool& detailed) {
  const auto count = in.varint();
  unsigned format = in.fixed<std::uint8_t>();
  detailed = format >= detailed_flag;
  format %= detailed_flag;
  scale = format % 16;
  if (!in.ok || count == 0 || count > in.rest.size() * group_size || format / 16 >= time_units.size()) return {};
  auto times = take_differences(in, count);
  for (auto& time : times) time = wrapping_multiply(static_cast<std::uint64_t>(time), time_units[format / 16]);
  return times;
}

/// Converts the given members of all entries at the smallest scale that fits; member after member.
template <class Entry>
column to_integers(std::span<const Entry> entries, std::initializer_list<double Entry::*> members, unsigned& scale) {
  column integers(entries.size() * members.size());
  const auto convert = [&] {
    auto next = integers.begin();
    for (const auto member : members)
      for (const auto& entry : entries) {
        const auto integer = to_integer(entry.*member, scale);
        if (!integer) return false;
        *next++ = *integer;
      }
    return true;
  };
  for (scale = 0; !convert();) ++scale;
  return integers;
}

void put_details(bytes& out, std::span<const sample> samples) {
  std::uint32_t unit_ns = ns_per_ms;
  for (const auto& point : samples) unit_ns = std::gcd(unit_ns, point.extra_ns);
  std::map<bytes_view, std::int64_t> known{{{}, 0}};
  bytes distinct;
  column nanoseconds, indexes;
  for (const auto& point : samples) {
    nanoseconds.push_back(point.extra_ns / unit_ns);
    const auto [entry, is_new] = known.try_emplace(point.exact, std::ssize(known));
    if (is_new) storage::put_prefixed(distinct, point.exact);
    indexes.push_back(entry->second);
  }
  storage::put_varint(out, unit_ns);
  put_column(out, nanoseconds);
  storage::put_prefixed(out, distinct);
  put_column(out, indexes);
}

bool take_details(storage::decoder& in, std::span<sample> samples) {
  column nanoseconds(samples.size()), indexes(samples.size());
  const auto unit_ns = in.varint();
  take_column(in, nanoseconds);
  std::vector<bytes_view> distinct(1);
  for (storage::decoder list(in.prefixed()); in.ok && !list.rest.empty(); in.ok = list.ok)
    distinct.push_back(list.prefixed());
  take_column(in, indexes);
  for (std::size_t i = 0; i < samples.size(); ++i) {
    const auto extra_ns = unit_ns * static_cast<std::uint64_t>(nanoseconds[i]);
    if (extra_ns >= ns_per_ms || indexes[i] < 0 || indexes[i] >= std::ssize(distinct)) return false;
    samples[i].extra_ns = static_cast<std::uint32_t>(extra_ns);
    samples[i].exact = distinct[static_cast<std::size_t>(indexes[i])];
  }
  return true;
}

bool is_earlier(const bucket& a, const bucket& b) { return a.at_ms < b.at_ms; }
bool is_earlier(const sample& a, const sample& b) {
  return a.at_ms < b.at_ms || (a.at_ms == b.at_ms && a.extra_ns < b.extra_ns);
}

template <class Entry>
void sort_by_time(std::vector<Entry>& entries) {
  const auto earlier = [](const Entry& a, const Entry& b) { return is_earlier(a, b); };
  if (!std::is_sorted(entries.begin(), entries.end(), earlier))
    std::stable_sort(entries.begin(), entries.end(), earlier);
}

}  // namespace

bytes encode_block(std::span<const sample> samples) {
  unsigned scale = 0;
  auto values = to_integers(samples, {&sample::value}, scale);
  bytes out;
  const bool detailed =
      std::ranges::any_of(samples, [](const sample& point) { return point.extra_ns > 0 || !point.exact.empty(); });
  put_head(out, samples, scale + (detailed ? detailed_flag : 0));
  put_differences(out, std::move(values));
  if (detailed) put_details(out, samples);
  return out;
}

bool decode_block(bytes_view block, std::vector<sample>& into) {
  storage::decoder in(block);
  unsigned scale = 0;
  bool detailed = false;
  const auto times = take_head(in, scale, detailed);
  if (times.empty()) return false;
  const auto values = take_differences(in, times.size());
  for (std::size_t i = 0; i < times.size(); ++i) into.push_back({times[i], from_integer(values[i], scale)});
  if (detailed && !take_details(in, std::span(into).last(times.size()))) return false;
  return in.ok && in.rest.empty();
}

// The maximum and the sum are stored as their distance from what the minimum implies.
bytes encode_block(std::span<const bucket> buckets) {
  const auto size = buckets.size();
  unsigned scale = 0;
  auto values = to_integers(buckets, {&bucket::min, &bucket::max, &bucket::sum}, scale);
  const auto minima = std::span(values).first(size), maxima = std::span(values).subspan(size, size),
             sums = std::span(values).last(size);
  column counts(size);
  for (std::size_t i = 0; i < size; ++i) {
    counts[i] = static_cast<std::int64_t>(buckets[i].count);
    maxima[i] = wrapping_subtract(maxima[i], minima[i]);
    sums[i] = wrapping_subtract(sums[i], wrapping_multiply(buckets[i].count, minima[i]));
  }
  bytes out;
  put_head(out, buckets, scale);
  put_differences(out, {minima.begin(), minima.end()});
  for (const auto entries : {std::span(counts), maxima, sums}) put_column(out, entries);
  return out;
}

bool decode_block(bytes_view block, std::vector<bucket>& into) {
  storage::decoder in(block);
  unsigned scale = 0;
  bool detailed = false;
  const auto times = take_head(in, scale, detailed);
  if (times.empty() || detailed) return false;
  const auto minima = take_differences(in, times.size());
  column counts(times.size()), maxima(times.size()), sums(times.size());
  for (auto* entries : {&counts, &maxima, &sums}) take_column(in, *entries);
  for (std::size_t i = 0; i < times.size(); ++i) {
    const auto count = static_cast<std::uint64_t>(counts[i]);
    into.push_back({times[i], count, from_integer(minima[i], scale),
                    from_integer(wrapping_add(maxima[i], minima[i]), scale),
                    from_integer(wrapping_add(sums[i], wrapping_multiply(count, minima[i])), scale)});
  }
  return in.ok && in.rest.empty();
}

void normalize(std::vector<sample>& samples) {
  sort_by_time(samples);
  std::size_t kept = 0;
  for (std::size_t i = 0; i < samples.size(); ++i) {
    const bool is_repeated = kept > 0 && !is_earlier(samples[kept - 1], samples[i]);
    if (is_repeated && (!samples[i].replaces || mutated("correction-ignored"))) continue;
    if (!is_repeated) ++kept;
    if (kept - 1 != i) samples[kept - 1] = std::move(samples[i]);
  }
  samples.resize(kept);
}

std::vector<bucket> buckets_of(std::span<const sample> samples) {
  std::vector<bucket> buckets;
  buckets.reserve(samples.size());
  for (const auto& point : samples)
    if (has_number(point.exact)) buckets.push_back(bucket_of(point));
  return buckets;
}

void normalize(std::vector<bucket>& buckets) {
  sort_by_time(buckets);
  unsigned scale = 0;
  to_integers<bucket>(buckets, {&bucket::sum}, scale);
  std::size_t kept = 0;
  for (std::size_t i = 0; i < buckets.size(); ++kept) {
    auto total = buckets[i++];
    for (; i < buckets.size() && buckets[i].at_ms == total.at_ms; ++i) {
      const auto& part = buckets[i];
      total = {total.at_ms, total.count + part.count, std::min(total.min, part.min), std::max(total.max, part.max),
               total.sum + part.sum};
    }
    if (const auto integer = scale < binary_scale ? nearest_integer(total.sum, scale) : std::nullopt)
      total.sum = from_integer(*integer, scale);
    buckets[kept] = total;
  }
  buckets.resize(kept);
}

std::vector<bucket> roll_up(std::vector<bucket> buckets, std::int64_t unit_ms) {
  std::int64_t start_ms = 0;
  for (auto& part : buckets) {
    if (part.at_ms < start_ms || part.at_ms >= start_ms + unit_ms) start_ms = floor_to(part.at_ms, unit_ms);
    part.at_ms = start_ms;
  }
  normalize(buckets);
  return buckets;
}

}  // namespace bv::telemetry
