#include "tools/server/lua/interpreter/sources/variables.hpp"

#include <doctest/doctest.h>

#include <array>

#include "runtime/random.hpp"

namespace bv::repl {

TEST_CASE("lua variables: renaming changes the variables of nested statements, and nothing else") {
  // @ marks the variable, and # the place of another statement.
  constexpr std::array<std::string_view, 12> statements{
      "local @ = {x = @, [@] = x1, @ == 1; x = 0x1e.a1} #",
      "y = {f = function(@) local a, @ = 1, 2 # @ = 3 end, x = 1}",
      "y = {function() if @ then # else @ = 1 end repeat # until @ @ = 2 end, x = 1}",
      "for @ = 1, 2 do # end",
      "@.x = @:x(@ .. @..@, ...) #",
      "y = @ . x --x\n #",
      "y = 'x\\'x' .. \"x\\\\\" .. @ #",
      "y = [==[x]]x]==] .. @ --[[x\nx]] #",
      "y = @[ [[x]] ] #",
      "goto @ ::@:: #",
      "y = 1. + @ #",
      "y = {x --[[=]] = @} #"};
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    runtime::random_source random(seed);
    std::string pattern = "#";
    for (int count = 0; count < 6; ++count)
      pattern.replace(pattern.find('#'), 1, statements.at(random.below(statements.size())));
    const auto with = [&](std::string_view name) {
      std::string text;
      for (const char c : pattern) text += c == '@' ? name : c == '#' ? "" : std::string_view(&c, 1);
      return text;
    };
    const auto renamed = with_new_names(with("x"), {{"x", with_name_suffix("x", 2)}});
    CHECK(renamed == with(with_name_suffix("x", 2)));
    CHECK(without_name_suffixes(renamed) == with("x"));
  }
}

}  // namespace bv::repl
