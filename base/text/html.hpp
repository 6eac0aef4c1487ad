#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

namespace bv {

/// A piece of a page. Whatever is put into one as text stays text.
class html {
 public:
  html() = default;
  html(std::string_view text);                                     // NOLINT: so that nobody has to think of it
  html(const std::string& text) : html(std::string_view(text)) {}  // NOLINT
  html(const char* text) : html(std::string_view(text)) {}         // NOLINT

  /// Markup of our own, with a value for each `{}`. Attributes stand in double quotes.
  template <std::size_t Size>
  static html of(const char (&markup)[Size], std::initializer_list<html> values = {}) {
    return fill({markup, Size - 1}, values);
  }

  html& operator+=(const html& more) { return markup_ += more.markup_, *this; }
  friend html operator+(html first, const html& more) { return first += more; }
  [[nodiscard]] const std::string& markup() const { return markup_; }

 private:
  static html fill(std::string_view markup, std::initializer_list<html> values);
  std::string markup_;
};

}  // namespace bv
