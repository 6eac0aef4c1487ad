#pragma once

#include <memory>

#include "runtime/entities/aggregate.hpp"
#include "tests/runtime/counter.hpp"

namespace bv::test {

/// A counter with this sum refuses its own wake-up.
inline constexpr std::int64_t sum_that_is_not_reminded = 913;

/// The aggregate type of counter.capnp.
std::shared_ptr<const runtime::aggregate_type> make_counter();
/// The same, with rules that an I/O thread may run.
std::shared_ptr<const runtime::aggregate_type> make_brief_counter();

}  // namespace bv::test
