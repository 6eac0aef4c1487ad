#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/contract.hpp"

namespace bv::repl {

/// What can be named in a chunk, as far as it differs from node to node
/// and from session to session. What it refers to must outlive it.
struct vocabulary {
  std::span<const schema::aggregate_contract* const> aggregates;
  std::span<const schema::query_contract* const> queries;
  std::vector<std::string> globals;  ///< that chunks have made
  /// Variables that hold one: `c = cart("alice")`.
  std::map<std::string, const schema::aggregate_contract*, std::less<>> actors;
  /// Of entities that were asked or seen; may be empty.
  std::function<std::vector<std::string>(std::string_view type)> ids;
};

/// Something that every session has.
struct known_word {
  std::string_view name, tail, doc;  ///< `tail`: what follows it always
};

/// Functions and tables of every session besides Lua's own.
std::span<const known_word> builtins();
/// What begins with a colon and is no Lua, without the colon.
std::span<const known_word> meta_commands();

/// The global that stands for an aggregate type: names may have characters that Lua's have not.
std::string global_name(std::string_view aggregate);
/// The shortest global that asks the query: `sagas` of ListSagas.
std::string short_query_name(const schema::query_contract& query);

/// The first sentence.
std::string_view brief(std::string_view doc);
/// What a field takes: "1 to 10 · example 2 · Its doc."
std::string describe(const schema::field& field);

}  // namespace bv::repl
