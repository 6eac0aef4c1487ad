#pragma once

#include "protocols/graphql/types/type_system.hpp"

namespace bv::graphql {

/// Adds the types that begin with two underscores, and `__schema` and `__type` to Query (GraphQL, section 4). Both ask the
/// door whether their caller may know.
void add_introspection(type_system& to);

}  // namespace bv::graphql
