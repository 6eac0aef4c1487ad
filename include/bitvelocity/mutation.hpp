// Mutants: deliberate bugs that prove that an invariant detects what it should.
//
//     if (is_member(state, ctx.principal) || bv::mutated(bug_name)) …
//
// The name is a string literal. The result is the constant `false`, except in BitVelocity's build with mutants.
#pragma once

#include "base/mutation.hpp"
