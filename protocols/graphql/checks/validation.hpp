#pragma once

#include "protocols/graphql/language/document.hpp"
#include "protocols/graphql/types/type_system.hpp"

namespace bv::graphql {

/// All rules of GraphQL's section 5. Fills in what the document's names mean: it can be run if nothing is found. `suggests`:
/// names are told that may have been meant, which is for those who may know them all.
faults validate(document& whole, const type_system& types, bool suggests);

}  // namespace bv::graphql
