// Probes: situations that simulations should sometimes reach.
//
//     bv::sometimes<"last seat sold">(state.free_seats == 1);
//
// The name is a string literal, and the condition defaults to true. `bv sim explore` prefers runs that reach rare probes
// and lists those that no run has reached. A scenario can trigger a fault with `on_probe = "last seat sold"`.
//
// A probe may be used in any handler. It has no effect on a real node, but its condition is evaluated there too.
#pragma once

#include "base/probes/probe.hpp"
