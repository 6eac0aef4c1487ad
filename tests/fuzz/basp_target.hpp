#pragma once

#include <string_view>

namespace bv::fuzz {

/// What a peer sends on a BASP connection, to a server and to a client.
void basp_stream(std::string_view input);

}  // namespace bv::fuzz
