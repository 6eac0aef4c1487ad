#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocols/http/route_table.hpp"

namespace bv::http {

/// A file as embed.py has packed it into the program.
struct packed_asset {
  std::string_view name;
  std::string_view gzip;
};

/// By the end of a file's name; plain text if it has no dot.
std::string media_type_of(std::string_view name);

/// Serves them below `folder`, as "/docs"; that itself is index.html. Errors: as route_table::add().
result<void> add_assets(route_table& routes, std::string_view folder, const std::vector<packed_asset>& assets);

}  // namespace bv::http
