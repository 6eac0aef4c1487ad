#pragma once

#include <optional>

#include "protocols/graphql/language/document.hpp"

namespace bv::graphql {

/// The rules that look through fragments, for a document in which nothing else is wrong: fields of one key can be merged
/// (GraphQL, section 5.3.2), a subscription has one root (5.2.4), and introspection does not go in circles. The first fault, if any.
std::optional<fault> check_merging(const document& whole);

}  // namespace bv::graphql
