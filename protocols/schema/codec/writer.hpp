#pragma once

#include <cstddef>
#include <cstring>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "protocols/schema/codec/layout.hpp"

namespace bv::schema::codec {

class message_writer;
struct written_segment;

/// One struct of a message that is being written. A slot is a field's offset in the schema, in units of its size. Each
/// slot must lie within the struct, and is set once at most. Valid during encode_root().
class struct_writer {
 public:
  template <class Number>
  void set(std::size_t slot, Number value, Number initial = {}) const {
    value = toggle_default(value, initial);
    std::memcpy(data_ + slot * sizeof value, &value, sizeof value);
  }
  void set(std::size_t slot, bool value, bool initial = false) const {
    if (value != initial) data_[slot / 8] = static_cast<char>(data_[slot / 8] | 1 << slot % 8);
  }
  void set_text(std::size_t slot, const std::string& text) const;
  void set_data(std::size_t slot, const bytes& data) const;

  template <class Number>
  void set_list(std::size_t slot, const std::vector<Number>& numbers) const {
    set_elements(slot, element_size_of<Number>, numbers.size(),
                 {reinterpret_cast<const char*>(numbers.data()), numbers.size() * sizeof(Number)});
  }
  void set_list(std::size_t slot, const std::vector<bool>& flags) const;
  void set_text_list(std::size_t slot, const std::vector<std::string>& texts) const;
  void set_data_list(std::size_t slot, const std::vector<bytes>& blobs) const;

  [[nodiscard]] struct_writer add_struct(std::size_t slot, struct_size size) const;
  /// Returns the first element; next_element() moves on.
  [[nodiscard]] struct_writer add_struct_list(std::size_t slot, struct_size size, std::size_t count) const;
  void next_element(struct_size size) {
    data_ += size.words() * word_size_bytes;
    pointers_ = data_ + size.data_words * word_size_bytes;
  }

 private:
  friend class message_writer;
  struct_writer(message_writer* message, written_segment* segment, char* data, char* pointers)
      : message_(message), segment_(segment), data_(data), pointers_(pointers) {}

  [[nodiscard]] struct_writer allocate(std::size_t slot, pointer_kind kind, std::uint64_t shape,
                                       std::size_t words) const;
  [[nodiscard]] struct_writer allocate_list(std::size_t slot, element_size size, std::size_t count,
                                            std::size_t words) const;
  void set_elements(std::size_t slot, element_size size, std::size_t count, bytes_view content) const;

  message_writer* message_;
  written_segment* segment_;
  char* data_;
  char* pointers_;
};

/// The message, with its segment table, whose root `write` fills from `value`. It has the bytes that a
/// capnp::MallocMessageBuilder with a first segment of `scratch_words` would produce: logs hold hashes of those.
bytes encode_root(const void* value, struct_size size, void (*write)(const void* value, const struct_writer& to));

/// By the generated write(). A plain function pointer, because a std::function for each struct is slow to compile.
template <class Value>
bytes encode_value(const Value& value, struct_size size) {
  return encode_root(&value, size,
                     [](const void* from, const struct_writer& to) { write(*static_cast<const Value*>(from), to); });
}

}  // namespace bv::schema::codec
