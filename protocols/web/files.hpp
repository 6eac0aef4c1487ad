#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "protocols/http/pages/assets.hpp"
#include "protocols/http/static_endpoint.hpp"

namespace bv::web {

/// By their paths, as "shop/index.html".
using files = std::map<std::string, http::document>;

/// Defined by bundle/, which is built later than this folder: the pages are typed by the contracts of all domains.
std::vector<http::packed_asset> built_in_files();

files unpack(const std::vector<http::packed_asset>& built_in);

/// All that is below a folder, but for names that begin with a dot. Error `web_folder_unusable`.
result<files> read_files(const std::string& folder);

}  // namespace bv::web
