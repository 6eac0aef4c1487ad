#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/schema/foreign/names.hpp"
#include "protocols/graphql/types/resolver.hpp"
#include "protocols/http/typed/operation_counts.hpp"

namespace bv::graphql {

struct named_type;

struct type_ref {
  const named_type* named = nullptr;
  std::string_view wraps = {};  ///< from the outside in, `!` for not null and `[` for a list: [Line!]! is "![!"

  [[nodiscard]] bool required() const { return wraps.starts_with('!'); }
  [[nodiscard]] type_ref nullable() const { return {named, wraps.substr(required() ? 1 : 0)}; }
  [[nodiscard]] bool is_list() const { return nullable().wraps.starts_with('['); }
  [[nodiscard]] type_ref element() const { return {named, nullable().wraps.substr(1)}; }
  /// As it is written.
  [[nodiscard]] std::string text() const;
};

/// An argument, or a field of an input object.
struct input_def {
  std::string name;
  type_ref type;
  std::string doc = {};
  std::string preset = {};  ///< as a literal; empty for none. Whoever resolves the field applies it

  [[nodiscard]] bool must_be_given() const { return type.required() && preset.empty(); }
};

struct field_def {
  std::string name;
  type_ref type;
  std::string doc = {};
  resolver by = {};
  std::vector<input_def> arguments = {};
  /// For the cost, of a list of objects: how many it is taken to have; 0: as many as its page. Of a page: without `first`.
  std::uint32_t count = 1;
  http::operation_counts::counter* counted = nullptr;  ///< of a root
};

struct enum_value {
  std::string name, meant;  ///< DARK_GREEN, darkGreen
  std::string doc = {};
};

enum class sort : std::uint8_t { scalar, enumeration, object, one_of, input };
enum class scalar : std::uint8_t { integer, wide_integer, real, text, truth, id, anything };

struct named_type {
  sort is = sort::object;
  std::string name, doc;
  scalar takes = scalar::text;
  std::vector<enum_value> values = {};
  std::deque<field_def> fields = {};
  std::vector<input_def> inputs = {};
  bool exactly_one = false;                       ///< of an input: @oneOf
  std::vector<const named_type*> members = {};    ///< of a union, by ordinal
  const schema::struct_type* union_of = nullptr;  ///< that struct

  [[nodiscard]] bool is_leaf() const { return is == sort::scalar || is == sort::enumeration; }
  [[nodiscard]] bool is_composite() const { return is == sort::object || is == sort::one_of; }
  /// Null if there is none. Finds those that begin with two underscores, which no listing has, too.
  [[nodiscard]] const field_def* find(std::string_view field) const;
  /// Whether an object of that type is one of this.
  [[nodiscard]] bool takes_in(const named_type& object) const;
};

inline bool is_meta(std::string_view name) { return name.starts_with("__"); }

struct directive_def {
  std::string name, doc;
  std::vector<std::string_view> locations;
  std::vector<input_def> arguments = {};
};

/// A schema, in GraphQL's sense. Immutable once it is built; threads: any.
class type_system {
 public:
  /// With the scalars, the directives, and a Query without fields.
  type_system();
  type_system(const type_system&) = delete;

  /// Under the name that is wanted, or one with a number if that is taken.
  named_type& add(sort is, const std::string& wanted, std::string doc = {});
  /// Null if there is none.
  [[nodiscard]] const named_type* find(std::string_view name) const;
  [[nodiscard]] const std::deque<named_type>& all() const { return all_; }

 private:
  const named_type* add_scalar(const std::string& name, scalar takes, std::string doc);

  std::deque<named_type> all_;
  schema::name_pool names_;
  std::unordered_map<std::string_view, const named_type*> by_name_;

 public:
  const named_type *const integer, *const wide_integer, *const real, *const text, *const truth, *const id;
  const named_type *const instant, *const data, *const anything;
  named_type* const query;
  named_type *mutation = nullptr, *subscription = nullptr;
  const std::vector<directive_def> directives;
};

/// The name of the field that an object or an input gets whose struct has none: GraphQL wants one.
inline constexpr std::string_view no_field = "_empty";

}  // namespace bv::graphql
