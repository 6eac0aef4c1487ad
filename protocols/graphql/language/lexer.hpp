#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/graphql/language/document.hpp"

namespace bv::graphql {

struct token {
  enum class kind : std::uint8_t { end, mark, name, integer, real, text };
  kind is = kind::end;
  std::string_view text;  ///< of a string: what it means
  place at;
};

/// The tokens of a document (GraphQL, section 2.1). Throws a fault.
class lexer {
 public:
  lexer(document& of, std::size_t tokens_max) : of_(of), text_(of.text), tokens_max_(tokens_max) {}
  token next();

 private:
  [[nodiscard]] char peek(std::size_t ahead = 0) const {
    return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0';
  }
  [[nodiscard]] bool sees(std::string_view word) const { return text_.substr(at_).starts_with(word); }
  [[nodiscard]] place here() const;
  [[noreturn]] void fail(std::string message) const;
  bool pass_line_end();
  void pass_ignored();
  void pass_digits();
  token::kind pass_number();
  std::string_view string();
  std::string_view block_string();
  void append_escaped(std::string& to);
  char32_t hex(std::size_t count_min, std::size_t count_max);

  document& of_;
  const std::string_view text_;
  const std::size_t tokens_max_;
  std::size_t at_ = 0, line_start_ = 0;
  std::uint32_t line_ = 1;
};

}  // namespace bv::graphql
