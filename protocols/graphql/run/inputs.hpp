#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "base/schema/foreign/tape_builder.hpp"
#include "protocols/graphql/language/document.hpp"
#include "protocols/graphql/types/type_system.hpp"

namespace bv::graphql {

/// Variables and arguments as the contracts' JSON has them (GraphQL, sections 6.1.2 and 6.4.1). Throws a fault:
/// `wrong_variable`, `too_many_values`.
class inputs {
 public:
  /// `given`: an object, or null. It and the document must outlive what is made here.
  void take_variables(const definition& of, const schema::json_node* given);
  /// One object with all that are given.
  schema::tape_builder arguments(const std::vector<value>& given, const std::vector<input_def>& known);
  /// What @skip and @include say.
  [[nodiscard]] bool includes(const selection& one) const;

 private:
  void put(schema::tape_builder& to, const value& written, type_ref type, std::string_view key);
  void put_members(schema::tape_builder& to, const std::vector<value>& given, const std::vector<input_def>& known,
                   std::string_view key);
  void put(schema::tape_builder& to, const schema::json_node& given, type_ref type, std::string_view key);
  void put_members(schema::tape_builder& to, const schema::json_node& given, const named_type& type,
                   std::string_view key);
  [[nodiscard]] const schema::json_node* variable_for(const value& written, bool required) const;
  void count(std::size_t values);

  std::map<std::string_view, schema::tape_builder> variables_;  ///< without those that are left out
  std::size_t values_ = 0;
};

}  // namespace bv::graphql
