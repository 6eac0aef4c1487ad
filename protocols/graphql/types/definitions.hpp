#pragma once

#include <string>

#include "protocols/graphql/types/type_system.hpp"

namespace bv::graphql {

/// The whole schema in GraphQL's own notation, as code generators read it.
std::string definitions_of(const type_system& types);

}  // namespace bv::graphql
