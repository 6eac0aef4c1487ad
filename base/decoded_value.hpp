#pragma once

#include <cstdint>
#include <memory>
#include <typeinfo>
#include <utility>

#include "base/bytes.hpp"
#include "base/hash.hpp"

namespace bv {

/// The value that a message was encoded from. It travels beside the message within one process, so that the receiver
/// need not decode it.
///
/// The message stays authoritative: it alone is hashed for deduplication, forwarded and stored. The value is tied to
/// the message's hash, so code that rewrites the message, as encryption does, need not know about it: the receiver then
/// finds no value and decodes. Immutable, and copies share it. Threads: any.
class decoded_value {
 public:
  decoded_value() = default;

  /// `message` must be the encoding of `value`.
  template <class Value>
  decoded_value(Value value, bytes_view message)
      : value_(std::make_shared<Value>(std::move(value))), type_(&typeid(Value)), message_hash_(hash64(message)) {}

  /// Null unless there is a value of this type, and it was encoded to `message`.
  template <class Value>
  [[nodiscard]] const Value* get_if(bytes_view message) const {
    const bool matches = value_ && *type_ == typeid(Value) && message_hash_ == hash64(message);
    return matches ? static_cast<const Value*>(value_.get()) : nullptr;
  }

 private:
  std::shared_ptr<const void> value_;
  const std::type_info* type_ = nullptr;
  std::uint64_t message_hash_ = 0;
};

}  // namespace bv
