#pragma once

#include <capnp/message.h>
#include <capnp/serialize.h>

#include <cstddef>
#include <functional>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::schema {

/// Thrown by generated readers, caught by read_message(): a message that is sound and breaks the contract.
struct contract_breach {
  error why;
};

/// A message of a few KiB takes no heap while it is built.
inline constexpr std::size_t scratch_words = 256;

/// The bytes of a message, segment table included.
bytes to_bytes(capnp::MessageBuilder& message);

/// How many words may be read in a message of that size. It may point twice at one place, but not so often that reading
/// it costs more than a few times its size.
constexpr std::size_t traversal_words_max(std::size_t size_words) { return 8 * size_words + 64; }

/// read_message(), with `value` as the argument of `read`. A std::function would allocate.
result<void> read_message_into(bytes_view data, void* value, void (*read)(capnp::MessageReader&, void* value),
                               std::size_t passes = 1);

/// Calls `read` with a reader over `data`, which may be anything: not aligned, cut short, hostile. Bounds what it may
/// make us do. Errors (kind invalid): `malformed_message`, or what the reader found. `passes`: how often each part of it
/// may be looked at.
template <class Read>
result<void> read_message(bytes_view data, Read read, std::size_t passes = 1) {
  return read_message_into(
      data, &read, [](capnp::MessageReader& message, void* function) { (*static_cast<Read*>(function))(message); },
      passes);
}

/// The size of the message at the start of `data`, according to its segment table; at most the size of `data`.
/// read_message() reads that message and ignores what follows it.
std::size_t first_message_size(bytes_view data);

error malformed_message(std::string_view reason);
error duplicate_key(std::string_view list);
error unknown_member(std::string_view of);

}  // namespace bv::schema
