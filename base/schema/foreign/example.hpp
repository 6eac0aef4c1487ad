#pragma once

#include <functional>
#include <string>

#include "base/schema/types.hpp"

namespace bv::schema {

struct example_wish {
  bool only_required = false;  ///< of the outermost struct; else all fields that are always there
  /// What a protocol calls a value of an enum; null: as the contract does.
  std::function<std::string(const enum_type&, std::size_t ordinal)> value_name = {};
};

/// A JSON object that a client could send as that struct: with each field's $example, or a value within its limits.
std::string example_json(const struct_type& type, const example_wish& how = {});

}  // namespace bv::schema
