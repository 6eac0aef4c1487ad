#pragma once

#include "protocols/grpc/proto/services.hpp"
#include "protocols/http/typed/manual.hpp"

namespace bv::grpc {

/// Each method with an example in protobuf's JSON, and the .proto files.
http::manual manual_of(const described_services& described);

}  // namespace bv::grpc
