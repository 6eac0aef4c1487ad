#include "protocols/grpc/protobuf/wire.hpp"

#include <algorithm>
#include <ranges>

namespace bv::grpc {
namespace {

constexpr std::uint32_t field_number_max = (1u << 29) - 1;

std::size_t size_of(wire_type type) { return type == wire_type::fixed32 ? 4 : 8; }

bool take_entry(std::string_view& rest, entry& into) {
  std::uint64_t tag = 0;
  if (!take_bits(rest, wire_type::varint, tag) || tag >> 3 == 0 || tag >> 3 > field_number_max || (tag & 7) > 5)
    return false;
  into = {static_cast<std::uint32_t>(tag >> 3), static_cast<wire_type>(tag & 7)};
  if (into.type == wire_type::group || into.type == wire_type::group_end) return true;
  if (into.type != wire_type::sized) return take_bits(rest, into.type, into.bits);
  if (!take_bits(rest, wire_type::varint, into.bits) || into.bits > rest.size()) return false;
  into.data = rest.substr(0, into.bits);
  rest.remove_prefix(into.bits);
  return true;
}

}  // namespace

void put_varint(std::string& out, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7) out += static_cast<char>(value | 0x80);
  out += static_cast<char>(value);
}

void put_bits(std::string& out, wire_type type, std::uint64_t bits) {
  if (type == wire_type::varint) return put_varint(out, bits);
  for (std::size_t i = 0; i < size_of(type); ++i) out += static_cast<char>(bits >> 8 * i);
}

void put_sized(std::string& out, std::uint32_t number, std::string_view value) {
  put_tag(out, number, wire_type::sized);
  put_varint(out, value.size());
  out += value;
}

void put_number(std::string& out, std::uint32_t number, std::uint64_t value) {
  if (value == 0) return;
  put_tag(out, number, wire_type::varint);
  put_varint(out, value);
}

void close_sized(std::string& out, std::size_t start) {
  std::string size;
  put_varint(size, out.size() - start);
  out.replace(start - 1, 1, size);
}

bool take_bits(std::string_view& rest, wire_type type, std::uint64_t& bits) {
  constexpr std::size_t varint_size_max = 10;
  const bool varies = type == wire_type::varint;
  bits = 0;
  for (std::size_t i = 0; i < std::min(rest.size(), varint_size_max); ++i) {
    const std::uint64_t byte = static_cast<unsigned char>(rest[i]);
    bits |= varies ? (byte & 0x7f) << 7 * i : byte << 8 * i;
    if (varies ? byte < 0x80 : i + 1 == size_of(type)) return rest.remove_prefix(i + 1), true;
  }
  return false;
}

error malformed_protobuf(std::string_view how) {
  return {error_kind::invalid, "malformed_protobuf", "not a valid protobuf message: " + std::string(how)};
}

result<entries> entries::of(std::string_view message) {
  constexpr std::size_t usual_count = 8;
  entries found;
  if (!message.empty()) found.all.reserve(usual_count);
  std::size_t groups = 0;  // no contract has one: they are passed over, as all that is unknown
  for (entry next; !message.empty();) {
    if (!take_entry(message, next) || (next.type == wire_type::group_end && groups == 0))
      return failure(malformed_protobuf("a field is truncated or has an invalid tag"));
    if (found.all.size() == count_max)
      return failure(error_kind::too_large, "message_too_large",
                     "a message has at most " + std::to_string(count_max) + " values");
    groups += next.type == wire_type::group;
    if (groups == 0) found.all.push_back(next);
    groups -= next.type == wire_type::group_end;
  }
  if (groups > 0) return failure(malformed_protobuf("a group does not end"));
  return found;
}

const entry* entries::find(std::uint32_t number, wire_type type) const {
  for (const auto& one : std::views::reverse(all))
    if (one.number == number && one.type == type) return &one;
  return nullptr;
}

std::optional<std::string_view> entries::text(std::uint32_t number) const {
  const auto* const found = find(number, wire_type::sized);
  return found ? std::optional(found->data) : std::nullopt;
}

std::optional<std::uint64_t> entries::number(std::uint32_t number) const {
  const auto* const found = find(number, wire_type::varint);
  return found ? std::optional(found->bits) : std::nullopt;
}

std::vector<std::string> entries::texts(std::uint32_t number) const {
  std::vector<std::string> found;
  for (const auto& one : all)
    if (one.number == number && one.type == wire_type::sized) found.emplace_back(one.data);
  return found;
}

}  // namespace bv::grpc
