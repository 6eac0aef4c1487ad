// Encodes the requests and responses of shard_read. A value is a number, a string, a timestamp, an entity_key, a strong
// number, or an optional, vector or tuple of values. A struct needs a function `call_fields(T&)` in its namespace that
// ties its fields. The fields have no tags, so a service whose fields change needs a new name.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <type_traits>

#include "base/entity_key.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "runtime/partial/event_coding.hpp"
#include "storage/coding.hpp"

namespace bv::runtime::call_coding {

struct writer {
  bytes out;

  void number(std::uint64_t value) { storage::put_varint(out, value); }
  void count(std::uint64_t value) { number(value); }
  void text(const std::string& value) { storage::put_prefixed(out, value); }
  void key(const entity_key& value) { text(value.text()); }
};

struct reader {
  storage::decoder in;

  void number(std::uint64_t& value) { value = in.varint(); }
  /// Each element takes at least a byte.
  void count(std::uint64_t& value) {
    number(value);
    in.ok = in.ok && value <= in.rest.size();
    if (!in.ok) value = 0;
  }
  void text(std::string& value) { value = in.prefixed(); }
  void key(entity_key& value) { in.ok = value.assign(in.prefixed()).has_value() && in.ok; }
};

template <class Coder, class T>
void transfer(Coder& coder, T& value) {
  if constexpr (std::is_integral_v<T>) {
    auto number = static_cast<std::uint64_t>(value);
    coder.number(number);
    value = static_cast<T>(number);
  } else if constexpr (std::is_same_v<T, std::string>) {
    coder.text(value);
  } else if constexpr (std::is_same_v<T, entity_key>) {
    coder.key(value);
  } else if constexpr (std::is_same_v<T, timestamp>) {
    transfer(coder, value.ns);
  } else if constexpr (requires { value.has_value(); }) {
    bool is_set = value.has_value();
    transfer(coder, is_set);
    if (is_set) transfer(coder, value ? *value : value.emplace());
  } else if constexpr (requires { value.resize(0); }) {
    std::uint64_t count = value.size();
    coder.count(count);
    value.resize(count);
    for (auto& element : value) transfer(coder, element);
  } else if constexpr (requires { std::tuple_size<T>::value; }) {
    std::apply([&](auto&... fields) { (transfer(coder, fields), ...); }, value);
  } else if constexpr (requires { call_fields(value); }) {
    auto fields = call_fields(value);
    transfer(coder, fields);
  } else {
    transfer(coder, value.value);
  }
}

template <class T>
bytes pack(T value) {
  writer coder;
  transfer(coder, value);
  return std::move(coder.out);
}

template <class T>
result<T> unpack(bytes_view data) {
  reader coder{storage::decoder(data)};
  T value{};
  transfer(coder, value);
  if (coder.in.ok && coder.in.rest.empty()) return value;
  return failure(malformed_message());
}

}  // namespace bv::runtime::call_coding
