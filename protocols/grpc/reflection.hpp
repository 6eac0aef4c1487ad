#pragma once

#include "protocols/edge/door/guard.hpp"
#include "protocols/grpc/calls/methods.hpp"
#include "protocols/grpc/proto/model.hpp"

namespace bv::grpc {

/// ServerReflection, as v1 and as v1alpha, whose messages are the same. It is for those who may know the contracts.
/// `files` and `door` must outlive the table's calls.
result<void> add_reflection(method_table& methods, const proto_files& files, const edge::guard& door);

}  // namespace bv::grpc
