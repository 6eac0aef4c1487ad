#pragma once

#include <bitvelocity/simulation/checker.hpp>

/// What must hold of a shop whatever happens; each is in a file of its own.
namespace bv::sim {

invariant never_oversold();
invariant facts_known();
/// The shop's part of `money_conserved`.
invariant order_money();
invariant books_agree();
invariant limits_hold();

}  // namespace bv::sim
