#include "protocols/graphql/language/parser.hpp"

#include <utility>

#include "protocols/graphql/language/lexer.hpp"

namespace bv::graphql {
namespace {

class parser {
 public:
  parser(document& into, std::size_t tokens_max) : into_(into), tokens_(into, tokens_max), next_(tokens_.next()) {}

  void read_document() {
    do into_.definitions.push_back(read_definition());
    while (next_.is != token::kind::end);
  }

 private:
  enum class variables : bool { refused, allowed };

  token take() { return std::exchange(next_, tokens_.next()); }
  [[nodiscard]] bool sees(char mark) const { return next_.is == token::kind::mark && next_.text.front() == mark; }
  [[nodiscard]] bool sees(std::string_view word) const { return next_.is == token::kind::name && next_.text == word; }
  template <class What>
  bool takes(What what) {
    return sees(what) && (take(), true);
  }

  [[noreturn]] void miss(const std::string& wanted) const {
    const auto found = next_.is == token::kind::end    ? "the end"
                       : next_.is == token::kind::text ? "a string"
                                                       : in_quotes(next_.text.substr(0, 64));
    throw invalid("syntax_error", "expected " + wanted + ", found " + found, next_.at);
  }
  void expect(char mark) {
    if (!takes(mark)) miss(in_quotes({&mark, 1}));
  }
  std::string_view name() {
    if (next_.is != token::kind::name) miss("a name");
    return take().text;
  }

  /// What stands between two marks.
  template <class Read>
  auto between(char open, char close, bool may_be_empty, Read read) {
    if (++nesting_ > nesting_max)
      throw beyond("too_deep", nesting_max, "levels of nested brackets are allowed", next_.at);
    expect(open);
    std::vector<decltype(read())> all;
    if (!may_be_empty) all.push_back(read());
    while (!takes(close)) all.push_back(read());
    --nesting_;
    return all;
  }

  value read_value(variables may) {
    value made{.at = next_.at};
    if (sees('[')) {
      made.is = value::kind::list;
      made.parts = between('[', ']', true, [&] { return read_value(may); });
    } else if (sees('{')) {
      made.is = value::kind::object;
      made.parts = between('{', '}', true, [&] { return read_named(may); });
    } else if (may == variables::allowed && takes('$')) {
      made.is = value::kind::variable;
      made.text = name();
    } else {
      made.is = kind_of_literal();
      made.text = take().text;
    }
    return made;
  }

  [[nodiscard]] value::kind kind_of_literal() const {
    switch (next_.is) {
      case token::kind::integer: return value::kind::integer;
      case token::kind::real: return value::kind::real;
      case token::kind::text: return value::kind::text;
      case token::kind::name:
        return sees("null")                    ? value::kind::null
               : sees("true") || sees("false") ? value::kind::boolean
                                               : value::kind::word;
      default: miss("a value");
    }
  }

  value read_named(variables may) {
    const auto called = name();
    expect(':');
    auto made = read_value(may);
    made.name = called;
    return made;
  }

  std::vector<value> read_arguments(variables may) {
    return sees('(') ? between('(', ')', false, [&] { return read_named(may); }) : std::vector<value>();
  }

  std::vector<directive> read_directives(variables may = variables::allowed) {
    std::vector<directive> all;
    while (sees('@')) {
      const auto at = take().at;
      all.push_back({name(), read_arguments(may), at});
    }
    return all;
  }

  std::vector<selection> read_selections() {
    return between('{', '}', false, [this] { return read_selection(); });
  }

  selection read_selection() {
    selection made{.at = next_.at};
    if (!takes('.')) {
      made.key = name();
      made.name = takes(':') ? name() : made.key;
      made.arguments = read_arguments(variables::allowed);
    } else if (next_.is == token::kind::name && !sees("on")) {
      made.is = selection::kind::spread;
      made.name = name();
    } else {
      made.is = selection::kind::inline_fragment;
      if (takes("on")) made.name = name();
    }
    made.directives = read_directives();
    if (made.is == selection::kind::inline_fragment || (made.is == selection::kind::field && sees('{')))
      made.below = read_selections();
    return made;
  }

  void read_type(variable& into) {
    std::size_t lists = 0;
    while (takes('['))
      if (++lists > nesting_max) throw beyond("too_deep", nesting_max, "levels of nested lists are allowed", next_.at);
    into.type_name = name();
    for (;; --lists) {
      if (takes('!')) into.wraps.insert(0, 1, '!');
      if (lists == 0) return;
      expect(']');
      into.wraps.insert(0, 1, '[');
    }
  }

  bool pass_description() { return next_.is == token::kind::text && (take(), true); }

  variable read_variable() {
    pass_description();
    variable made{.at = next_.at};
    expect('$');
    made.name = name();
    expect(':');
    read_type(made);
    if (takes('=')) made.preset = read_value(variables::refused);
    made.directives = read_directives(variables::refused);
    return made;
  }

  definition read_definition() {
    const bool described = pass_description();
    definition made{.at = next_.at};
    if (takes("fragment")) {
      made.is = purpose::fragment;
      if (sees("on")) miss("the fragment's name");
      made.name = name();
      if (!takes("on")) miss("'on'");
      made.type_name = name();
    } else if (described || !sees('{')) {
      made.is = sees("mutation") ? purpose::mutation : sees("subscription") ? purpose::subscription : purpose::query;
      if (made.is == purpose::query && !sees("query")) miss("query, mutation, subscription or fragment");
      take();
      if (next_.is == token::kind::name) made.name = name();
      if (sees('(')) made.variables = between('(', ')', false, [this] { return read_variable(); });
    }
    made.directives = read_directives();
    made.below = read_selections();
    return made;
  }

  document& into_;
  lexer tokens_;
  token next_;
  std::size_t nesting_ = 0;
};

}  // namespace

checked<std::shared_ptr<document>> parse(std::string text, std::size_t tokens_max) {
  auto made = std::make_shared<document>(std::move(text));
  try {
    parser(*made, tokens_max).read_document();
  } catch (const fault& found) {
    return refused(found);
  }
  return made;
}

}  // namespace bv::graphql
