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

// The next two take plain function pointers: a std::function for each struct is slow to compile, and allocates.

/// read_message(), with `value` as the argument of `read`.
result<void> read_message_into(bytes_view data, void* value, void (*read)(capnp::MessageReader&, void* value),
                               std::size_t passes = 1);

/// The bytes of the message that `write` builds from `value`. The first segment is a buffer that the thread reuses, so
/// `write` must not build another message.
bytes write_message_from(const void* value, void (*write)(capnp::MessageBuilder&, const void* value));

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

/// Copies a field. Not inline, because generated code has thousands of calls.
void read_string(capnp::Text::Reader from, std::string& to);
void read_string(capnp::Data::Reader from, bytes& to);

error duplicate_key(std::string_view list);
error unknown_member(std::string_view of);

/// One message with `value` as its root, written by the generated write().
template <class Wire, class Value>
bytes encode_message(const Value& value) {
  return write_message_from(&value, [](capnp::MessageBuilder& message, const void* from) {
    write(*static_cast<const Value*>(from), message.initRoot<Wire>());
  });
}

/// The reverse, by the generated read().
template <class Wire, class Value>
result<void> decode_message(bytes_view data, Value& value) {
  return read_message_into(data, &value, [](capnp::MessageReader& message, void* into) {
    read(message.getRoot<Wire>(), *static_cast<Value*>(into));
  });
}

}  // namespace bv::schema
