#pragma once

#include <cstddef>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "protocols/schema/codec/layout.hpp"

namespace bv::schema::codec {

class message_reader;
struct list_reader;

/// One struct of an untrusted message. A slot is a field's offset in the schema, in units of its size; a field beyond the
/// end of the struct has its default. A malformed pointer throws, and decode_root() returns the error. Valid during
/// decode_root().
class struct_reader {
 public:
  template <class Number>
  void get(std::size_t slot, Number& to, Number initial = {}) const {
    bits_of<Number> stored = 0;
    if ((slot + 1) * sizeof stored <= data_size_bytes_)
      std::memcpy(&stored, data_ + slot * sizeof stored, sizeof stored);
    to = toggle_default(std::bit_cast<Number>(stored), initial);
  }
  void get(std::size_t slot, bool& to, bool initial = false) const {
    to = (slot / 8 < data_size_bytes_ && (data_[slot / 8] >> slot % 8 & 1) != 0) != initial;
  }
  /// Whether the pointer is not null.
  [[nodiscard]] bool has(std::size_t slot) const { return pointer_at(slot) != 0; }
  void get_text(std::size_t slot, std::string& to) const;
  void get_data(std::size_t slot, bytes& to) const;

  template <class Number>
  void get_list(std::size_t slot, std::vector<Number>& to) const;
  void get_list(std::size_t slot, std::vector<bool>& to) const;
  void get_text_list(std::size_t slot, std::vector<std::string>& to) const;
  void get_data_list(std::size_t slot, std::vector<bytes>& to) const;

  [[nodiscard]] struct_reader get_struct(std::size_t slot) const;
  /// Any list whose elements are at least as large as `expected`. An element reads as a struct with it in slot 0;
  /// a list of bits reads as one struct with all of them.
  [[nodiscard]] list_reader get_elements(std::size_t slot, element_size expected = element_size::composite) const;
  void next_element() { data_ += data_size_bytes_ + pointer_count_ * word_size_bytes; }

 private:
  friend class message_reader;
  struct target;

  [[nodiscard]] std::uint64_t pointer_at(std::size_t slot) const {
    std::uint64_t pointer = 0;
    if (slot < pointer_count_) std::memcpy(&pointer, data_ + data_size_bytes_ + slot * word_size_bytes, sizeof pointer);
    return pointer;
  }
  [[nodiscard]] target follow(std::size_t slot, std::uint64_t pointer, pointer_kind expected) const;
  [[nodiscard]] bytes_view get_bytes(std::size_t slot, std::uint64_t pointer) const;

  message_reader* message_ = nullptr;
  const bytes_view* segment_ = nullptr;
  const char* data_ = nullptr;
  std::uint32_t data_size_bytes_ = 0, pointer_count_ = 0;
};

struct list_reader {
  struct_reader element;  ///< the first; see struct_reader::next_element()
  std::size_t count = 0;
};

template <class Number>
void struct_reader::get_list(std::size_t slot, std::vector<Number>& to) const {
  auto list = get_elements(slot, element_size_of<Number>);
  to.resize(list.count);
  for (auto& number : to) {
    list.element.get(0, number);
    list.element.next_element();
  }
}

// These end decode_root() with the error of that name.
[[noreturn]] void throw_unknown_member(const char* type_name);
[[noreturn]] void throw_duplicate_key(const char* list_name);

/// Calls `read` with the root of the message at the start of `data`, which may be unaligned, truncated or hostile. The
/// work is bounded by a multiple of its size. Errors (kind invalid): `malformed_message`, and those that `read` throws.
result<void> decode_root(bytes_view data, void* value, void (*read)(const struct_reader& from, void* value));

/// By the generated read().
template <class Value>
result<void> decode_value(bytes_view data, Value& value) {
  return decode_root(data, &value, [](const struct_reader& from, void* to) { read(from, *static_cast<Value*>(to)); });
}

}  // namespace bv::schema::codec
