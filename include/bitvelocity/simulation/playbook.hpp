// What the simulator knows about a domain. Add it with `domain::simulated`.
//
// - `playbook`: invariants, workloads and included scenarios
// - `playbook_with`: a playbook from <bitvelocity/invariant.hpp>
// - `plan`: the clients and faults of one run
// - `happens`, `up_to`, `time_in`: random choices for a plan
// - `mutant`: a deliberate bug and the invariant that must find it
// - the double of the service that the table `[processor]` configures
#pragma once

#include "sim/hunt/mutants.hpp"
#include "sim/plan/lots.hpp"
#include "sim/plan/plan.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/primary_service.hpp"
#include "sim/plan/public_playbook.hpp"
