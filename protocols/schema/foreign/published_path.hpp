#pragma once

#include <string>
#include <string_view>

namespace bv::schema {

/// The path from which the names in OpenAPI and in the TypeScript client are made. Clients depend on those names, so
/// they do not follow the layout of the source tree: `actors/domains/commerce/contracts/cart.capnp` is published as
/// `actors/commerce/cart.capnp`. Every path outside `actors/domains` is returned unchanged.
std::string published_path(std::string_view contract_file);

}  // namespace bv::schema
