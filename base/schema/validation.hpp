#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace re2 {
class RE2;
}

namespace bv::schema {

// What generated validate() functions are made of. Paths are put together only when something is wrong, from the
// inside out.

/// Puts `outer` before the error's path: "lines[3]" and "sku" give "lines[3].sku".
error inside(error why, std::string_view outer);
std::string element(std::string_view list, std::size_t index);

tl::unexpected<error> below_min(std::string_view field, std::int64_t min, std::string found);
tl::unexpected<error> above_max(std::string_view field, std::int64_t max, std::string found);
/// `unit`: "characters", "bytes" or "elements".
tl::unexpected<error> too_short(std::string_view field, std::uint32_t min, std::size_t found, std::string_view unit);
tl::unexpected<error> too_long(std::string_view field, std::uint32_t max, std::size_t found, std::string_view unit);

/// Whether the whole text matches; `expression` is RE2 syntax and known to be right.
class pattern {
 public:
  explicit pattern(const char* expression);
  ~pattern();
  pattern(const pattern&) = delete;
  pattern& operator=(const pattern&) = delete;
  result<void> check(std::string_view field, std::string_view text) const;
  [[nodiscard]] bool matches(std::string_view text) const;
  [[nodiscard]] const std::string& expression() const;

 private:
  class repeated_class;

  re2::RE2* compiled_;
  repeated_class* shortcut_;  ///< null unless the expression has that form
};

/// Unicode code points of a text that is UTF-8: what JSON Schema calls its length.
std::size_t characters(std::string_view text);

/// UTF-8 as RFC 3629 has it: no overlong forms, no surrogates.
bool is_utf8(std::string_view text);
tl::unexpected<error> not_utf8(std::string_view field);

/// Whether `text` is UTF-8 and has from `min` to `max` characters.
bool is_valid_text(std::string_view text, std::uint32_t min, std::uint32_t max);

// These return the whole result of validate(). Converting an error to a result at each check is slow to compile.

/// Why is_valid_text() is false.
result<void> text_error(std::string_view field, std::string_view text, std::uint32_t min, std::uint32_t max);
/// For a number that was cast to an enum and is none of its values. decode() rejects it with the same code.
result<void> unknown_enumerant(std::string_view field);
/// The error of `inner`, with the field or the list element before its path.
result<void> nested_error(const result<void>& inner, std::string_view field);
result<void> nested_error(const result<void>& inner, std::string_view list, std::size_t index);

}  // namespace bv::schema
