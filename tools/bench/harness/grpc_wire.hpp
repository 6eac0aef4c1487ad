#pragma once

#include <string>
#include <string_view>

#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {

/// gRPC over HTTP/2 in the clear, one call at a time. An answer counts as accepted if it has a message.
wire_form plain_grpc();

/// The frames of a connection's count-th call. `method`: package.Service/Method.
std::string grpc_request(std::uint64_t count, std::string_view method, std::string_view user, std::string_view message);

}  // namespace bv::bench
