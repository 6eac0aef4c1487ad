#pragma once

#include <optional>

#include "base/schema/foreign/tape_builder.hpp"
#include "protocols/graphql/language/document.hpp"
#include "protocols/graphql/types/type_system.hpp"

namespace bv::graphql {

// One value of a scalar or an enum as the contracts' JSON has it (GraphQL, sections 3.5 and 3.9); nothing if it is none of
// that type. Whether a text is a time, or within its limits, the contract says later.

std::optional<schema::json_node> leaf_of(const value& written, const named_type& type);
/// Of a variable. `texts` keeps what has to be made.
std::optional<schema::json_node> leaf_of(const schema::json_node& given, const named_type& type,
                                         schema::tape_builder& texts);

}  // namespace bv::graphql
