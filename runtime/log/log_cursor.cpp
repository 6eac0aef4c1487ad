// A cursor's text: the shard count and each offset as base-128 varints, in URL-safe base64. Offsets of a
// young log take a character or two each. A restore epoch is encoded as one more offset, with its top bits set to
// `epoch_tag`, so that clients that predate epochs pass it on unchanged.
#include "base/base64url.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::runtime {
namespace {

constexpr std::uint64_t epoch_tag = std::uint64_t{0x8e90c} << 43, epoch_mask = (std::uint64_t{1} << 43) - 1;

void put_varint(std::string& to, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7) to.push_back(static_cast<char>(value | 0x80));
  to.push_back(static_cast<char>(value));
}

bool take_varint(std::string_view& from, std::uint64_t& value) {
  value = 0;
  for (int shift = 0; shift < 64 && !from.empty(); shift += 7) {
    const auto byte = static_cast<unsigned char>(from.front());
    from.remove_prefix(1);
    value |= static_cast<std::uint64_t>(byte & 0x7f) << shift;
    if (byte < 0x80) return true;
  }
  return false;
}

}  // namespace

std::string to_text(const log_cursor& cursor) {
  std::string data;
  put_varint(data, cursor.offsets.size() + (cursor.epoch != 0 ? 1 : 0));
  for (const auto offset : cursor.offsets) put_varint(data, offset.value);
  if (cursor.epoch != 0) put_varint(data, epoch_tag | cursor.epoch);
  return to_base64url(data);
}

result<log_cursor> parse_cursor(std::string_view text) {
  const auto bad = [](std::string why) {
    return failure(error_kind::invalid, "bad_cursor", "not a cursor of this event log: " + std::move(why), "after");
  };
  std::string data;
  if (!from_base64url(text, data)) return bad("it contains invalid characters");
  std::string_view rest = data;
  std::uint64_t count = 0;
  if (!take_varint(rest, count)) return bad("it is truncated");
  log_cursor cursor;
  for (std::uint64_t i = 0; i < count; ++i) {
    std::uint64_t offset = 0;
    if (!take_varint(rest, offset)) return bad("it is truncated");
    if (i > 0 && i + 1 == count && (offset & ~epoch_mask) == epoch_tag)
      cursor.epoch = offset & epoch_mask;
    else
      cursor.offsets.emplace_back(offset);
  }
  if (!rest.empty()) return bad("it has trailing data");
  return cursor;
}

result<log_cursor> parse_cursor(std::string_view text, std::size_t shard_count) {
  BV_ASSIGN(auto cursor, parse_cursor(text));
  if (cursor.offsets.size() == shard_count) return cursor;
  return failure(error_kind::invalid, "bad_cursor",
                 "not a cursor of this event log: it is from a node with " + std::to_string(cursor.offsets.size()) +
                     " shards, but this one has " + std::to_string(shard_count),
                 "after");
}

}  // namespace bv::runtime
