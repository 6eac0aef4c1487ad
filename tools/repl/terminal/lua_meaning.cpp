#include "tools/repl/terminal/lua_meaning.hpp"

#include <algorithm>

#include "base/schema/contract_builder.hpp"

namespace bv::repl {
namespace {

/// How far the meaning of a name may lead to that of another.
constexpr int meaning_depth_max = 8;

bool ends_an_expression(const lua_token& token) {
  return token.is_name() || token.of == lua_token::sort::text || token.is(")") || token.is("]") || token.is("}");
}

meaning in_field(const schema::struct_type* of, std::string_view name) {
  if (!of) return {};
  for (const auto& field : of->fields()) {
    if (field.internal || schema::snake_case(field.name) != schema::snake_case(name)) continue;
    const auto sort = field.of == schema::kind::list ? meaning::sort::list
                      : field.structure              ? meaning::sort::record
                                                     : meaning::sort::value;
    return {.of = sort, .structure = field.structure, .field = &field};
  }
  return {};
}

meaning member(const meaning& of, std::string_view name) {
  switch (of.of) {
    case meaning::sort::record: return in_field(of.structure, name);
    case meaning::sort::actor:
    case meaning::sort::seen:
      if (name == "state") return {.of = meaning::sort::record, .structure = &of.aggregate->state()};
      if (of.of == meaning::sort::seen) return in_field(&of.aggregate->state(), name);
      for (const auto& command : of.aggregate->commands())
        if (!command.internal && schema::snake_case(command.name) == schema::snake_case(name))
          return {.of = meaning::sort::command, .aggregate = of.aggregate, .structure = command.parameters};
      return {};
    default: return {};
  }
}

}  // namespace

std::size_t meaning_finder::enclosing(std::size_t at) const {
  std::size_t closed = 0;
  for (auto i = at; i-- > 0;) {
    const auto& token = tokens_[i];
    if (token.is(")") || token.is("]") || token.is("}")) ++closed;
    if (!token.is("(") && !token.is("[") && !token.is("{")) continue;
    if (closed == 0) return i;
    --closed;
  }
  return tokens_.size();
}

/// Goes back to where the expression begins: over arguments, indices and members.
meaning meaning_finder::ending_at(std::size_t end, int depth) const {
  auto begin = end;
  while (begin > 0 && ends_an_expression(tokens_[begin - 1])) {
    const auto& last = tokens_[begin - 1];
    if (last.is_name()) {
      --begin;
      if (begin < 2 || !(tokens_[begin - 1].is(".") || tokens_[begin - 1].is(":")))
        return beginning_at(begin, end, depth);
      --begin;
    } else if (last.of == lua_token::sort::text) {
      --begin;
    } else {
      begin = opening(tokens_, begin - 1);
      if (begin == tokens_.size()) return {};
    }
  }
  return {};
}

/// Goes forward from a name, as far as it is one expression.
meaning meaning_finder::beginning_at(std::size_t begin, std::size_t end, int depth) const {
  if (depth > meaning_depth_max || begin >= end || !tokens_[begin].is_name()) return {};
  auto now = name_at(begin, depth + 1);
  auto name = tokens_[begin].source;
  for (auto i = begin + 1; i < end;) {
    const auto& token = tokens_[i];
    if ((token.is(".") || token.is(":")) && i + 1 < end && tokens_[i + 1].is_name()) {
      name = tokens_[i + 1].source;
      now = member(now, name);
      i += 2;
    } else if (token.is("[")) {
      now = now.of == meaning::sort::list && now.structure
                ? meaning{.of = meaning::sort::record, .structure = now.structure}
                : meaning{};
      i = closing(tokens_, i) + 1;
    } else if (token.is("(") || token.is("{") || token.of == lua_token::sort::text) {
      now = called(now, i, name, depth + 1);
      i = token.of == lua_token::sort::text ? i + 1 : closing(tokens_, i) + 1;
    } else {
      break;
    }
  }
  return now;
}

meaning meaning_finder::called(const meaning& what, std::size_t argument, std::string_view name, int depth) const {
  if (what.of == meaning::sort::type) return {.of = meaning::sort::actor, .aggregate = what.aggregate};
  if (what.of == meaning::sort::query) return {.of = meaning::sort::record, .structure = what.answer};
  const auto first = tokens_[argument].is("(") ? argument + 1 : argument;
  if (first >= tokens_.size()) return {};
  if (name == "actor" && tokens_[first].of == lua_token::sort::text)
    for (const auto* one : words_.aggregates)
      if (one->name() == tokens_[first].content()) return {.of = meaning::sort::actor, .aggregate = one};
  if (name == "await")
    if (const auto awaited = beginning_at(first, tokens_.size(), depth); awaited.of == meaning::sort::actor)
      return {.of = meaning::sort::seen, .aggregate = awaited.aggregate};
  return {};
}

meaning meaning_finder::name_at(std::size_t at, int depth) const {
  if (depth > meaning_depth_max) return {};
  const auto name = tokens_[at].source;
  if (auto found = parameter_of_await(at, depth); found.of != meaning::sort::unknown) return found;
  if (auto found = assigned_before(at, depth); found.of != meaning::sort::unknown) return found;
  if (const auto found = words_.actors.find(name); found != words_.actors.end())
    return {.of = meaning::sort::actor, .aggregate = found->second};
  for (const auto* one : words_.aggregates)
    if (global_name(one->name()) == name) return {.of = meaning::sort::type, .aggregate = one};
  for (const auto* one : words_.queries)
    if (short_query_name(*one) == name || schema::snake_case(one->name()) == schema::snake_case(name))
      return {.of = meaning::sort::query, .structure = &one->parameters(), .answer = &one->answer()};
  return {};
}

/// Earlier in the chunk: `local c = cart("alice")`.
meaning meaning_finder::assigned_before(std::size_t at, int depth) const {
  for (auto i = at; i-- > 0;) {
    if (!tokens_[i].is_name() || tokens_[i].source != tokens_[at].source || i + 2 >= at || !tokens_[i + 1].is("="))
      continue;
    if (i > 0 && tokens_[i - 1].is(".")) continue;
    if (const auto around = enclosing(i); around < tokens_.size() && tokens_[around].is("{"))
      continue;  // a field of a table
    return beginning_at(i + 2, at, depth);
  }
  return {};
}

/// The `o` of `await(order(id), function(o) return o.status == "paid" end)`.
meaning meaning_finder::parameter_of_await(std::size_t at, int depth) const {
  for (auto i = at; i-- > 0;) {
    if (!tokens_[i].is("function") || i + 2 >= at || !tokens_[i + 1].is("(") ||
        tokens_[i + 2].source != tokens_[at].source)
      continue;
    const auto call = enclosing(i);
    if (call == tokens_.size() || call == 0 || !tokens_[call - 1].is("await")) return {};
    const auto awaited = beginning_at(call + 1, i, depth);
    return awaited.of == meaning::sort::actor ? meaning{.of = meaning::sort::seen, .aggregate = awaited.aggregate}
                                              : meaning{};
  }
  return {};
}

meaning meaning_finder::table_at(std::size_t brace, int depth) const {
  if (depth > meaning_depth_max || brace == 0) return {};
  const auto takes = [](const meaning& callee) {
    const bool known = callee.of == meaning::sort::command || callee.of == meaning::sort::query;
    return known ? meaning{.of = meaning::sort::record, .structure = callee.structure} : meaning{};
  };
  const auto& last = tokens_[brace - 1];
  if (last.is_name()) return takes(ending_at(brace, depth + 1));
  if (last.is("(")) return takes(ending_at(brace - 1, depth + 1));
  const auto outer = enclosing(brace);
  if (outer == tokens_.size() || !tokens_[outer].is("{")) return {};
  const auto around = table_at(outer, depth + 1);
  if (last.is("=") && brace >= 2 && around.of == meaning::sort::record)
    return in_field(around.structure, tokens_[brace - 2].source);
  if (around.of == meaning::sort::list && around.structure)
    return {.of = meaning::sort::record, .structure = around.structure};
  return {};
}

void learn_actors(std::string_view chunk, vocabulary& words) {
  const auto tokens = lua_tokens(chunk);
  const meaning_finder finder(tokens, words);
  decltype(words.actors) learnt = words.actors;
  for (std::size_t i = 0; i + 2 < tokens.size(); ++i) {
    if (!tokens[i].is_name() || !tokens[i + 1].is("=") || finder.enclosing(i) != tokens.size()) continue;
    if (i > 0 && (tokens[i - 1].is(".") || tokens[i - 1].is("local"))) continue;
    // An expression ends where the next token can't follow it; what comes behind it has no say.
    auto end = i + 3;
    while (end < tokens.size() &&
           (tokens[end].is("(") || tokens[end].is("{") || tokens[end].of == lua_token::sort::text))
      end = tokens[end].of == lua_token::sort::text ? end + 1 : std::min(closing(tokens, end) + 1, tokens.size());
    const bool goes_on = end < tokens.size() && (tokens[end].is(".") || tokens[end].is(":"));
    const auto found = goes_on ? meaning{} : finder.before(end);
    if (found.of == meaning::sort::actor)
      learnt.insert_or_assign(std::string(tokens[i].source), found.aggregate);
    else
      learnt.erase(std::string(tokens[i].source));
  }
  words.actors = std::move(learnt);
}

}  // namespace bv::repl
