#pragma once

#include "protocols/grpc/calls/methods.hpp"

namespace bv::grpc::test {

/// grpc.testing.TestService, as gRPC's doc/interop-test-descriptions.md wants it; and its method Echo, which is ours.
result<void> add_interop_service(method_table& to);

}  // namespace bv::grpc::test
