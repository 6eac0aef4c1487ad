#include "runtime/mirror/mirror_cut.hpp"

#include <algorithm>
#include <functional>

#include "base/hash.hpp"
#include "runtime/mirror/durable_cell.hpp"
#include "storage/coding.hpp"
#include "storage/log_rules.hpp"

namespace bv::runtime {
namespace {

/// The layout: {format u8, time i64, causal u8, indexes, terms, cursors, xxh3-64 of all that}. A list starts with its
/// length. A cursor has an empty name if it repeats the previous one's.
constexpr std::uint8_t cut_format = 1;

template <class Number>
void put_numbers(bytes& out, const std::vector<Number>& numbers) {
  storage::put_varint(out, numbers.size());
  for (const auto number : numbers) storage::put_varint(out, number.value);
}

template <class Number>
void take_numbers(storage::decoder& in, std::vector<Number>& numbers) {
  for (auto count = in.varint(); count > 0 && in.ok; --count) numbers.push_back(Number{in.varint()});
}

}  // namespace

result<log_position> read_position(storage::journal& journal, storage::shard_id shard, storage::log_index index) {
  if (index.value == 0) return log_position{};
  BV_ASSIGN(const auto page, journal.read(shard, index, 1));
  if (page.empty()) return storage::missing_batch(shard, index);
  BV_ASSIGN(const auto batch, storage::batch_reader::open(page.front().data));
  return log_position{batch.index(), batch.term(), batch.written_at()};
}

bool contains(const log_cut& outer, const log_cut& inner) {
  return std::ranges::equal(outer.last, inner.last, std::greater_equal{});
}

bytes encode_cut(const mirror_cut& value) {
  bytes out;
  storage::put_fixed(out, cut_format);
  storage::put_fixed(out, value.cut.time.ns);
  storage::put_fixed(out, static_cast<std::uint8_t>(value.cut.causal));
  put_numbers(out, value.cut.last);
  put_numbers(out, value.terms);
  storage::put_varint(out, value.cursors.size());
  bytes_view previous;
  for (const auto& [name, shard, offset] : value.cursors) {
    storage::put_prefixed(out, name == previous ? bytes_view{} : name);
    storage::put_varint(out, shard.value);
    storage::put_varint(out, offset.value);
    previous = name;
  }
  storage::put_fixed(out, hash64(out));
  return out;
}

result<mirror_cut> decode_cut(bytes_view data) {
  storage::decoder in(data);
  mirror_cut value;
  bool valid = in.fixed<std::uint8_t>() == cut_format;
  value.cut.time.ns = in.fixed<std::int64_t>();
  value.cut.causal = in.fixed<std::uint8_t>() != 0;
  take_numbers(in, value.cut.last);
  take_numbers(in, value.terms);
  bytes_view name;
  for (auto count = in.varint(); count > 0 && in.ok && valid; --count) {
    if (const auto other = in.prefixed(); !other.empty()) name = other;
    const auto shard = in.varint();
    valid = shard < value.cut.last.size();
    value.cursors.push_back(
        {std::string(name), storage::shard_id{static_cast<std::uint16_t>(shard)}, storage::event_offset{in.varint()}});
  }
  const auto checksum = hash64(data.substr(0, data.size() - in.rest.size()));
  if (valid && in.fixed<std::uint64_t>() == checksum && in.ok && in.rest.empty()) return value;
  return failure(error_kind::internal, "mirror_cut_corrupt",
                 "the cut of a follower's log is corrupt, or a newer version wrote it");
}

result<std::optional<mirror_cut>> read_stored_cut(durable_cell& cell) {
  BV_ASSIGN(const auto stored, cell.read());
  if (!stored || stored->empty()) return std::nullopt;
  return decode_cut(*stored);
}

}  // namespace bv::runtime
