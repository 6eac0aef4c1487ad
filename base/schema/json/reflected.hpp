#pragma once

#include "base/schema/types.hpp"

namespace bv::schema {

/// A struct or union that the generator made from a contract.
template <class Value>
concept reflected = requires(const Value* value, type_pool& pool) {
  reflection_of(value, pool);
};

/// Built on first use. Threads: any.
template <reflected Value>
const struct_type& type_of() {
  static type_pool pool;
  static const struct_type* const type = reflection_of(static_cast<const Value*>(nullptr), pool);
  return *type;
}

}  // namespace bv::schema
