// Recursive descent, from what binds least to what binds most:
//
//   rule       @name("text")* (permit | forbid) ( principal…, action…, resource… ) ((when | unless) { condition })* ;
//   condition  if condition then condition else condition  |  both (|| both)*
//   both       relation (&& relation)*
//   relation   negated [== != < <= > >= in] negated  |  negated (has name | like "pattern" | is name)
//   negated    !* value (.name | ["name"] | .contains(condition))*
#include "protocols/edge/policy/syntax.hpp"

#include <charconv>
#include <utility>

#include "protocols/edge/policy/tokens.hpp"

namespace bv::edge::policy {
namespace {

using syntax = expression::kind;

class parser {
 public:
  parser(std::string_view text, const std::string& file) : rest_(text), file_(file) { advance(); }

  result<std::vector<rule>> rules() {
    std::vector<rule> all;
    while (next_.of != token::kind::end) BV_TRY(read_rule(all.emplace_back()));
    return all;
  }

 private:
  static constexpr std::size_t depth_max = 64;

  token advance() { return std::exchange(next_, next_token(rest_, next_.line)); }
  bool take(std::string_view written) { return next_.written == written && (advance(), true); }

  [[nodiscard]] tl::unexpected<error> wrong(const std::string& why) const {
    return failure(error_kind::invalid, "policy_syntax", why, file_ + ":" + std::to_string(next_.line));
  }
  [[nodiscard]] tl::unexpected<error> expected(const std::string& what) const {
    return wrong(what + " is expected here, not " +
                 (next_.of == token::kind::end ? "the end of the file" : std::string(next_.written.substr(0, 40))));
  }
  result<void> need(std::string_view written) {
    return take(written) ? result<void>() : expected(std::string(written));
  }

  result<std::vector<std::string>> pieces(bool as_pattern) {
    if (next_.of != token::kind::text) return expected("a string in straight quotes");
    auto said = unescape(next_.written, as_pattern);
    if (!said) return wrong("the string is not closed on its line, or has an unknown escape");
    advance();
    return *std::move(said);
  }
  result<std::string> text() {
    return pieces(false).map([](std::vector<std::string> one) { return std::move(one.front()); });
  }
  result<std::string> name() {
    if (next_.of != token::kind::word) return expected("a name");
    return std::string(advance().written);
  }

  [[nodiscard]] expression made(syntax of, std::string said = {}) const { return {of, next_.line, std::move(said)}; }
  static expression around(syntax of, expression first, std::string said = {}) {
    expression outer{of, first.line, std::move(said)};
    outer.parts.push_back(std::move(first));
    return outer;
  }
  static result<expression> followed_by(expression outer, result<expression> last) {
    if (!last) return last;
    outer.parts.push_back(*std::move(last));
    return outer;
  }

  result<void> read_annotations(rule& into) {
    while (take("@")) {
      BV_ASSIGN(const auto called, name());
      BV_TRY(need("("));
      BV_ASSIGN(const auto said, text());
      BV_TRY(need(")"));
      if (called == "id") into.id = said;
      if (called == "why") into.why = said;
    }
    return {};
  }

  result<void> read_rule(rule& into) {
    BV_TRY(read_annotations(into));
    into.file = file_;
    into.line = next_.line;
    into.condition = made(syntax::all);
    into.forbids = take("forbid");
    if (!into.forbids && !take("permit")) return expected("permit or forbid");
    for (const std::string_view variable : {"principal", "action", "resource"}) {
      BV_TRY(need(variable == "principal" ? "(" : ","));
      if (next_.written != variable) return expected(std::string(variable));
      BV_ASSIGN(auto head, relation());
      if (head.of != syntax::variable) into.condition.parts.push_back(std::move(head));
    }
    take(",");
    BV_TRY(need(")"));
    while (next_.written == "when" || next_.written == "unless") {
      const bool unless = advance().written == "unless";
      BV_TRY(need("{"));
      BV_ASSIGN(auto clause, condition());
      BV_TRY(need("}"));
      into.condition.parts.push_back(unless ? around(syntax::negation, std::move(clause)) : std::move(clause));
    }
    return take(";") ? result<void>() : expected("when, unless or a semicolon");
  }

  result<void> descend() { return ++depth_ > depth_max ? wrong("it is nested too deeply") : result<void>(); }

  result<expression> condition() {
    BV_TRY(descend());
    auto read = next_.written == "if" ? choice() : chain(syntax::any);
    --depth_;
    return read;
  }

  result<expression> choice() {
    auto whole = made(syntax::choice);
    for (const auto* word : {"if", "then", "else"}) {
      BV_TRY(need(word));
      BV_ASSIGN(whole.parts.emplace_back(), condition());
    }
    return whole;
  }

  result<expression> chain(syntax of) {
    auto whole = made(of);
    do {
      BV_ASSIGN(whole.parts.emplace_back(), of == syntax::any ? chain(syntax::all) : relation());
    } while (take(of == syntax::any ? "||" : "&&"));
    return whole.parts.size() == 1 ? std::move(whole.parts.front()) : std::move(whole);
  }

  result<expression> relation() {
    const auto outside = depth_;
    auto read = negated().and_then([this](expression left) { return related(std::move(left)); });
    depth_ = outside;
    return read;
  }

  result<expression> related(expression left) {
    for (const auto* sign : {"==", "!=", "<", "<=", ">", ">="})
      if (take(sign)) return followed_by(around(syntax::compare, std::move(left), sign), negated());
    if (take("in")) return followed_by(around(syntax::in, std::move(left)), negated());
    if (next_.written == "has" || next_.written == "is") {
      const auto of = advance().written == "has" ? syntax::has : syntax::is;
      BV_ASSIGN(auto called, next_.of == token::kind::text ? text() : name());
      return around(of, std::move(left), std::move(called));
    }
    if (next_.written == "+" || next_.written == "-" || next_.written == "*")
      return wrong("policies do not support arithmetic");
    if (!take("like")) return left;
    auto whole = around(syntax::like, std::move(left));
    BV_ASSIGN(auto pattern, pieces(true));
    for (auto& piece : pattern) whole.parts.push_back(made(syntax::text, std::move(piece)));
    return whole;
  }

  result<expression> negated() {
    if (take("!")) return descend().and_then([this] { return followed_by(made(syntax::negation), negated()); });
    BV_ASSIGN(auto whole, value());
    while (next_.written == "." || next_.written == "[") {
      BV_TRY(descend());
      const bool dotted = advance().written == ".";
      BV_ASSIGN(auto called, dotted ? name() : text());
      if (!dotted) BV_TRY(need("]"));
      if (next_.written != "(") {
        whole = around(syntax::member, std::move(whole), std::move(called));
        continue;
      }
      if (called != "contains") return wrong("there is no function " + called + "; only contains is supported");
      BV_ASSIGN(whole, followed_by(around(syntax::contains, std::move(whole)), value()));
    }
    return whole;
  }

  result<expression> value() {
    if (take("(")) {
      auto inner = condition();
      if (inner) BV_TRY(need(")"));
      return inner;
    }
    if (take("[")) return set();
    if (next_.of == token::kind::text)
      return text().map([this](std::string said) { return made(syntax::text, std::move(said)); });
    if (next_.of == token::kind::number || next_.written == "-") return number();
    if (next_.of != token::kind::word) return expected("a value");
    auto word = made(syntax::variable, std::string(next_.written));
    advance();
    if (word.text == "true" || word.text == "false")
      return expression{syntax::truth, word.line, {}, word.text == "true"};
    if (!take("::")) return word;
    word.of = syntax::entity;
    return followed_by(std::move(word),
                       text().map([this](std::string id) { return made(syntax::text, std::move(id)); }));
  }

  result<expression> set() {
    auto whole = made(syntax::set);
    while (!take("]")) {
      BV_ASSIGN(whole.parts.emplace_back(), condition());
      if (next_.written != "]") BV_TRY(need(","));
    }
    return whole;
  }

  result<expression> number() {
    auto whole = made(syntax::number);
    std::string written = take("-") ? "-" : "";
    if (next_.of != token::kind::number) return expected("a number");
    written += next_.written;
    if (std::from_chars(written.data(), written.data() + written.size(), whole.number).ec != std::errc{})
      return wrong("the number does not fit 64 bits");
    advance();
    return whole;
  }

  std::string_view rest_;
  const std::string& file_;
  token next_;
  std::size_t depth_ = 0;
};

}  // namespace

result<std::vector<rule>> parse(std::string_view text, const std::string& file) { return parser(text, file).rules(); }

}  // namespace bv::edge::policy
