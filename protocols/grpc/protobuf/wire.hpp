#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace bv::grpc {

// Protobuf's encoding (protobuf.dev, "Encoding"): a message is a run of tagged values.

enum class wire_type : std::uint8_t { varint = 0, fixed64 = 1, sized = 2, group = 3, group_end = 4, fixed32 = 5 };

void put_varint(std::string& out, std::uint64_t value);
inline void put_tag(std::string& out, std::uint32_t number, wire_type type) {
  put_varint(out, std::uint64_t{number} << 3 | static_cast<unsigned>(type));
}
/// Of a varint, or of what has a fixed size: without a tag.
void put_bits(std::string& out, wire_type type, std::uint64_t bits);
/// Also if it is empty.
void put_sized(std::string& out, std::uint32_t number, std::string_view value);

// These two leave out what a reader takes a missing field for.
void put_number(std::string& out, std::uint32_t number, std::uint64_t value);
inline void put_text(std::string& out, std::uint32_t number, std::string_view text) {
  if (!text.empty()) put_sized(out, number, text);
}

/// Puts the size of all from `start` on into the byte before it, or into more.
void close_sized(std::string& out, std::size_t start);
/// What `fill` appends, as a field with its size.
template <class Fill>
void put_message(std::string& out, std::uint32_t number, Fill fill) {
  put_tag(out, number, wire_type::sized);
  const auto start = (out += '\0').size();
  fill();
  close_sized(out, start);
}

/// One tagged value. Its view is the message's.
struct entry {
  std::uint32_t number = 0;
  wire_type type = wire_type::varint;
  std::uint64_t bits = 0;
  std::string_view data = {};  ///< if it is sized
};

/// Takes a value without a tag from `rest`. False if it is cut short, or too long.
bool take_bits(std::string_view& rest, wire_type type, std::uint64_t& bits);

/// The values of one message, in their order. Of a field that is there several times the last counts, unless it is repeated.
class entries {
 public:
  static constexpr std::size_t count_max = std::size_t{1} << 18;
  /// Errors: `malformed_protobuf`, `message_too_large`.
  static result<entries> of(std::string_view message);

  /// Null if there is none of that type.
  [[nodiscard]] const entry* find(std::uint32_t number, wire_type type) const;
  [[nodiscard]] std::optional<std::string_view> text(std::uint32_t number) const;
  [[nodiscard]] std::optional<std::uint64_t> number(std::uint32_t number) const;
  [[nodiscard]] std::vector<std::string> texts(std::uint32_t number) const;

  std::vector<entry> all;
};

error malformed_protobuf(std::string_view how);

}  // namespace bv::grpc
