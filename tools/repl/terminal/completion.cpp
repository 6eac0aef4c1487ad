#include "tools/repl/terminal/completion.hpp"

#include <algorithm>

#include "base/schema/contract_builder.hpp"
#include "tools/repl/terminal/lua_meaning.hpp"

namespace bv::repl {
namespace {

/// A longer chunk is read from its last line only.
constexpr std::size_t chunk_size_max = 16 * 1024;
/// Nobody reads more; who types on sees fewer.
constexpr std::size_t ids_max = 200;

/// Where the cursor is, in terms of Lua.
struct place {
  const std::vector<lua_token>& tokens;
  const meaning_finder& finder;
  const vocabulary& words;
  std::size_t at = 0;       ///< index of the token that the cursor is in, or of the next one
  std::string_view typed;   ///< of it, without quotes
  std::string_view behind;  ///< what follows the cursor
  bool in_text = false;

  [[nodiscard]] bool after(std::string_view symbol, std::size_t back = 1) const {
    return at >= back && tokens[at - back].is(symbol);
  }
};

struct collector {
  std::string_view typed;
  std::string in_snake_case = schema::snake_case(typed);  ///< who has the contract open types addItem
  std::vector<candidate> found = {};

  void offer(std::string text, std::string_view tail, std::string doc) {
    if (text.starts_with(typed) || text.starts_with(in_snake_case))
      found.push_back({std::move(text), std::string(tail), std::move(doc)});
  }
  void offer(const known_word& word) { offer(std::string(word.name), word.tail, std::string(word.doc)); }
};

void offer_values(collector& to, const schema::field* of, std::string_view quote, std::string_view tail) {
  if (!of) return;
  if (of->enumeration)
    for (const auto& value : of->enumeration->values)
      to.offer(std::string(quote) + value + std::string(quote), tail, {});
  if (of->of == schema::kind::boolean && !quote.empty())
    for (const auto* value : {"true", "false"}) to.offer(value, "", {});
}

void offer_fields(collector& to, const schema::struct_type& of, std::string_view tail) {
  for (const auto& field : of.fields())
    if (!field.internal && !field.generated) to.offer(schema::snake_case(field.name), tail, describe(field));
}

void offer_commands(collector& to, const schema::aggregate_contract& of) {
  for (const auto& command : of.commands())
    if (!command.internal)
      to.offer(schema::snake_case(command.name), command.parameters->fields().empty() ? "()" : "{",
               std::string(brief(command.doc)));
  to.offer("history", "()", "Its events, oldest first.");
}

void offer_members(collector& to, const meaning& of) {
  if (of.of == meaning::sort::record && of.structure) return offer_fields(to, *of.structure, "");
  if (of.of != meaning::sort::actor && of.of != meaning::sort::seen) return;
  to.offer("state", "", of.aggregate->state().doc());
  to.offer("version", "", "How many events it has had.");
  to.offer("exists", "", "Whether it has any events.");
  if (of.of == meaning::sort::actor)
    to.offer("id", "", {});
  else
    offer_fields(to, of.aggregate->state(), "");
}

/// Fields of the table around the cursor that are not given yet.
void offer_missing_fields(collector& to, const place& here, std::size_t brace, const meaning& table) {
  std::vector<std::string> given;
  for (auto i = brace + 1; i + 1 < here.tokens.size(); ++i)
    if (here.tokens[i].is_name() && here.tokens[i + 1].is("=") && here.finder.enclosing(i) == brace)
      given.push_back(schema::snake_case(here.tokens[i].source));
  const auto behind = lua_tokens(here.behind);
  const meaning_finder finder(behind, here.words);
  for (std::size_t i = 0; i + 1 < behind.size() && !behind[i].is("}"); ++i)
    if (behind[i].is_name() && behind[i + 1].is("=") && finder.enclosing(i) == behind.size())
      given.push_back(schema::snake_case(behind[i].source));
  for (const auto& field : table.structure->fields())
    if (const auto name = schema::snake_case(field.name);
        !field.internal && !field.generated && std::find(given.begin(), given.end(), name) == given.end())
      to.offer(name, " = ", describe(field));
}

void offer_globals(collector& to, const vocabulary& words) {
  for (const auto& [name, aggregate] : words.actors) to.offer(name, "", "A " + aggregate->name() + ".");
  for (const auto& name : words.globals)
    if (!words.actors.contains(name)) to.offer(name, "", {});
  for (const auto* one : words.aggregates) to.offer(global_name(one->name()), "(\"", one->state().doc());
  for (const auto* one : words.queries) to.offer(short_query_name(*one), "{", std::string(brief(one->doc())));
  for (const auto& word : builtins()) to.offer(word);
  std::ranges::stable_sort(to.found, {}, &candidate::text);
  const auto twice = std::ranges::unique(to.found, {}, &candidate::text);
  to.found.erase(twice.begin(), twice.end());
}

void complete_text(collector& to, const place& here) {
  const std::string quote(1, here.tokens[here.at].source.front());
  if (here.after("(")) {
    if (const auto callee = here.finder.before(here.at - 1); callee.of == meaning::sort::type && here.words.ids) {
      for (auto& id : here.words.ids(callee.aggregate->name())) to.offer(std::move(id), quote + ")", {});
      if (to.found.size() > ids_max) to.found.resize(ids_max);
    } else if (here.after("actor", 2)) {
      for (const auto* one : here.words.aggregates) to.offer(one->name(), quote + ", ", one->state().doc());
    } else if (here.after("events", 2) || here.after("watch", 2)) {
      for (const auto* one : here.words.aggregates)
        for (const auto& event : one->events()) to.offer(event.type, quote, event.doc);
    }
  } else if (here.after("=")) {
    const auto brace = here.finder.enclosing(here.at);
    if (brace == here.tokens.size() || here.at < 2) return;
    const auto table = here.finder.table(brace);
    if (table.of == meaning::sort::record && table.structure)
      for (const auto& field : table.structure->fields())
        if (schema::snake_case(field.name) == schema::snake_case(here.tokens[here.at - 2].source))
          offer_values(to, &field, "", quote);
  } else if (here.after("==") || here.after("~=")) {
    offer_values(to, here.finder.before(here.at - 1).field, "", quote);
  }
}

void complete_name(collector& to, const place& here) {
  if (here.after(":")) {
    const auto self = here.finder.before(here.at - 1);
    if (self.of == meaning::sort::actor) offer_commands(to, *self.aggregate);
    return;
  }
  if (here.after(".")) {
    if (here.after("cluster", 2))
      for (const auto& word : {known_word{"nodes", "()", "The nodes."},
                               {"shards", "()", "The leader of each shard."},
                               {"status", "()", "The full cluster status."}})
        to.offer(word);
    return offer_members(to, here.finder.before(here.at - 1));
  }
  if (here.after("==") || here.after("~=")) offer_values(to, here.finder.before(here.at - 1).field, "\"", "");
  const auto brace = here.finder.enclosing(here.at);
  if (brace < here.tokens.size() && here.tokens[brace].is("{")) {
    const auto table = here.finder.table(brace);
    if (table.of == meaning::sort::record && table.structure) {
      if (here.after("{") || here.after(",")) return offer_missing_fields(to, here, brace, table);
      if (here.after("=") && here.at >= 2)
        for (const auto& field : table.structure->fields())
          if (schema::snake_case(field.name) == schema::snake_case(here.tokens[here.at - 2].source))
            offer_values(to, &field, "\"", "");
    }
  }
  if (to.found.empty()) offer_globals(to, here.words);
}

/// `:json o`: a command's name, or what it takes. True if the chunk is for the terminal and holds no Lua.
bool complete_meta(std::string_view chunk, std::size_t cursor, const vocabulary& words, completion& to) {
  const auto colon = chunk.find_first_not_of(" \t");
  if (colon == chunk.npos || chunk[colon] != ':' || cursor <= colon) return false;
  const auto line = chunk.substr(0, cursor);
  const auto name_end = line.find_first_of(" \t", colon);
  if (name_end == line.npos) {
    collector names{line.substr(colon + 1)};
    for (const auto& word : meta_commands()) names.offer(word);
    to = {colon + 1, std::move(names.found)};
    return true;
  }
  const auto name = line.substr(colon + 1, name_end - colon - 1);
  if (name == "time") return false;
  const auto from = std::min(line.find_first_not_of(" \t", name_end), line.size());
  collector arguments{line.substr(from)};
  if (name == "json")
    for (const auto* state : {"on", "off"}) arguments.offer(state, "", {});
  if (name == "help") {
    for (const auto* one : words.aggregates) arguments.offer(global_name(one->name()), "", one->state().doc());
    for (const auto* one : words.queries) arguments.offer(short_query_name(*one), "", std::string(brief(one->doc())));
    for (const auto& word : builtins()) arguments.offer(std::string(word.name), "", std::string(word.doc));
  }
  to = {from, std::move(arguments.found)};
  return true;
}

std::string_view common_beginning(std::string_view one, std::string_view other) {
  return one.substr(0, static_cast<std::size_t>(
                           std::mismatch(one.begin(), one.end(), other.begin(), other.end()).first - one.begin()));
}

}  // namespace

completion complete(std::string_view chunk, std::size_t cursor, const vocabulary& words) {
  completion made{cursor, {}};
  cursor = std::min(cursor, chunk.size());
  if (complete_meta(chunk, cursor, words, made)) return made;
  // `:time` comes before Lua, and a long chunk's beginning has little to say.
  std::size_t begin = 0;
  if (const auto first = chunk.find_first_not_of(" \t");
      first != chunk.npos && chunk.substr(first).starts_with(":time"))
    begin = first + 5;
  if (cursor > chunk_size_max) begin = chunk.rfind('\n', cursor - 1) + 1;

  const auto tokens = lua_tokens(chunk.substr(begin, cursor - begin));
  const meaning_finder finder(tokens, words);
  place here{tokens, finder, words, tokens.size(), {}, chunk.substr(cursor)};
  const bool touches = !tokens.empty() && tokens.back().end() == cursor - begin;
  if (touches && (tokens.back().is_name() || tokens.back().open)) {
    here.at = tokens.size() - 1;
    here.in_text = tokens.back().open;
    here.typed = here.in_text ? tokens.back().content() : tokens.back().source;
  } else if (touches && tokens.back().of != lua_token::sort::symbol) {
    return made;  // behind a finished text or a number comes no name
  }
  collector found{here.typed};
  here.in_text ? complete_text(found, here) : complete_name(found, here);
  return {cursor - here.typed.size(), std::move(found.found)};
}

std::string common_text(const completion& of, std::string_view typed, std::string_view after) {
  if (of.candidates.empty()) return {};
  std::string_view common = of.candidates.front().text;
  for (const auto& one : of.candidates) common = common_beginning(common, one.text);
  std::string text(common);
  if (of.candidates.size() == 1) {
    std::string_view tail = of.candidates.front().tail;
    // What the tail ends with may stand there already: the quote and the bracket of a text that is being mended.
    while (!tail.empty() && after.starts_with(tail.front())) {
      tail.remove_prefix(1);
      after.remove_prefix(1);
    }
    text += tail;
  }
  return text == typed ? std::string() : text;
}

}  // namespace bv::repl
