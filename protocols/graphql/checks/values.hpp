#pragma once

#include <string_view>
#include <vector>

#include "protocols/graphql/checks/findings.hpp"
#include "protocols/graphql/language/document.hpp"
#include "protocols/graphql/types/type_system.hpp"

namespace bv::graphql {

/// A variable where a value is wanted.
struct variable_use {
  const value* written;
  type_ref wanted;
  bool has_preset = false, of_one_of = false;  ///< of the place
};

/// Checks arguments and what they hold against their types (GraphQL, sections 5.4 and 5.6).
struct value_check {
  findings& found;
  std::vector<variable_use>& uses;  ///< gets the variables that it meets

  /// Also the members of an input object. `of`: what has them, for messages.
  void arguments(const std::vector<value>& given, const std::vector<input_def>& known, std::string_view of, place at,
                 bool exactly_one = false);
  void one(const variable_use& here);
};

/// Section 5.8.5.
bool fits(const variable& defined, const variable_use& use);

}  // namespace bv::graphql
