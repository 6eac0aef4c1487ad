#pragma once

#include <deque>

#include "protocols/grpc/proto/model.hpp"

namespace bv::grpc {

inline constexpr const char* timestamp_type = ".google.protobuf.Timestamp";
inline constexpr const char* any_type = ".google.protobuf.Any";

/// What we use of others' definitions: well-known types, the details of errors, health, reflection. Reflection has to tell
/// them too, or its clients stop half-way.
std::deque<proto_file> standard_files();

}  // namespace bv::grpc
