#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/graphql/language/fault.hpp"

namespace bv::graphql {

struct field_def;
struct named_type;

// What a client has written. Views point into the document. The parser makes it; validation fills in what the names mean.

/// A literal or a variable; as an argument or a member of an object it has a name.
struct value {
  enum class kind : std::uint8_t { variable, integer, real, text, boolean, null, word, list, object };
  kind is = kind::null;
  std::string_view name, text;  ///< the second is unescaped
  std::vector<value> parts;
  place at;
};

/// Null if none has that name.
inline const value* find_named(const std::vector<value>& all, std::string_view name) {
  const auto found = std::ranges::find(all, name, &value::name);
  return found == all.end() ? nullptr : &*found;
}

struct directive {
  std::string_view name;
  std::vector<value> arguments;
  place at;
};

struct selection {
  enum class kind : std::uint8_t { field, spread, inline_fragment };
  kind is = kind::field;
  std::string_view name;  ///< of the field, of the fragment, or of the type that it is on, if it says one
  std::string_view key;   ///< of a field in the answer
  std::vector<value> arguments;
  std::vector<directive> directives;
  std::vector<selection> below;
  place at;

  const named_type* on = nullptr;  ///< the type that a field is of, or that a fragment is for
  const field_def* def = nullptr;
  const std::vector<selection>* spreads = nullptr;
};

struct variable {
  std::string_view name, type_name;
  std::string wraps;  ///< as type_ref's
  std::optional<value> preset;
  std::vector<directive> directives;
  place at;

  const named_type* type = nullptr;
};

enum class purpose : std::uint8_t { query, mutation, subscription, fragment };

/// An operation or a fragment.
struct definition {
  purpose is = purpose::query;
  std::string_view name, type_name;
  std::vector<variable> variables;
  std::vector<directive> directives;
  std::vector<selection> below;
  place at;

  const named_type* on = nullptr;
};

struct document {
  explicit document(std::string written) : text(std::move(written)) {}
  document(const document&) = delete;

  const std::string text;
  std::deque<std::string> unescaped;
  std::vector<definition> definitions;
  std::size_t tokens = 0;
};

}  // namespace bv::graphql
