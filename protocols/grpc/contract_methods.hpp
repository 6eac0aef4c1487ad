#pragma once

#include "protocols/grpc/calls/methods.hpp"
#include "protocols/grpc/events.hpp"

namespace bv::grpc {

/// What the method of an offer does. All three must outlive it.
method method_for(const offer& what, edge::door& in, const event_streams& events);

}  // namespace bv::grpc
