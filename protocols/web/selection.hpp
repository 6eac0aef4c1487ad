#pragma once

#include <string>
#include <vector>

#include "protocols/web/files.hpp"

namespace bv::web {

/// Removes each page whose `bv-app` tag names an application that is not in `apps`. If there is a Vite manifest
/// (assets.json), it also removes the assets that only those pages use, and their entries in the manifest.
void select_pages(files& all, const std::vector<std::string>& apps);

}  // namespace bv::web
