#pragma once

#include <string>
#include <string_view>

namespace bv::schema {

/// The path from which the names in OpenAPI and in the TypeScript client are made. Clients depend on those names, so
/// they do not follow the layout of the source tree. A path that released_paths.txt does not list is returned unchanged.
std::string published_path(std::string_view contract_file);

}  // namespace bv::schema
