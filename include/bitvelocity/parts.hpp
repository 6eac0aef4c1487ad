// Forward declarations of the parts of a domain, for headers that only declare functions and should compile quickly.
#pragma once

#include <memory>

namespace bv {

namespace runtime {
class aggregate_type;
}
namespace sagas {
struct definition;
struct reaction;
}  // namespace sagas

/// An aggregate's handlers, in the form that a node hosts (aggregate.hpp).
using aggregate = std::unique_ptr<runtime::aggregate_type>;

/// A read model with its queries (view.hpp).
struct domain_view;

/// One version of a saga (saga.hpp).
using saga_definition = sagas::definition;

/// A call that is triggered by an event (saga.hpp).
using sagas::reaction;

struct invariant;

}  // namespace bv
