#pragma once

#include <array>
#include <charconv>
#include <cstddef>
#include <cstring>
#include <string>
#include <string_view>

namespace bv::schema {

/// Appends many short pieces to a string. It collects them in a buffer, because each append to a std::string is a
/// function call, and these calls cost more than the rest of writing JSON.
class text_writer {
 public:
  explicit text_writer(std::string& out) : out_(out) {}

  /// Inlined, a literal is copied without a call. GCC stops inlining by itself in units as large as ours.
  [[gnu::always_inline]] text_writer& operator<<(std::string_view piece) {
    if (piece.size() > buffer_.size() - size_) [[unlikely]]
      return write_directly(piece);
    if (!piece.empty()) std::memcpy(buffer_.data() + size_, piece.data(), piece.size());
    size_ += piece.size();
    return *this;
  }
  [[gnu::always_inline]] text_writer& operator<<(char c) { return *this << std::string_view(&c, 1); }

  /// As std::to_chars writes it.
  template <class Number>
  text_writer& number(Number value) {
    if (buffer_.size() - size_ < number_size_max) flush();
    auto* const start = buffer_.data() + size_;
    size_ += static_cast<std::size_t>(std::to_chars(start, start + number_size_max, value).ptr - start);
    return *this;
  }

  /// Returns the string with everything that was written. Pieces after the last flush() are lost.
  std::string& flush() {
    out_.append(buffer_.data(), size_);
    size_ = 0;
    return out_;
  }

 private:
  static constexpr std::size_t number_size_max = 32;

  [[gnu::noinline]] text_writer& write_directly(std::string_view piece) {
    flush().append(piece);
    return *this;
  }

  std::string& out_;
  std::size_t size_ = 0;
  std::array<char, 512> buffer_;
};

/// Writes what append_json_string() of json.hpp appends.
void append_json_string(text_writer& out, std::string_view text);

}  // namespace bv::schema
