#pragma once

#include <vector>

#include "protocols/edge/protocol.hpp"
#include "protocols/http/pages/assets.hpp"

namespace bv::web {

/// What the build has made of web/.
std::vector<http::packed_asset> built_in_files();

/// Serves web applications on HTTP's port: these, or those of `[web] folder`.
edge::protocol protocol(std::vector<http::packed_asset> built_in);

}  // namespace bv::web
