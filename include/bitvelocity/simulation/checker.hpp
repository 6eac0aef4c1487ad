// Invariants over everything that a run observed. Prefer <bitvelocity/system_invariant.hpp>.
//
// - `judge`
// - `observations`
// - `for_each_event`
// - `domain_book`: state that several invariants share
// - `entity_history`
// - `saga_book`
// - `saga_facts`
#pragma once

#include "sim/checkers/domain_book.hpp"
#include "sim/checkers/entity_history.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"
#include "sim/checkers/saga_book.hpp"
#include "sim/checkers/saga_fold.hpp"
#include "sim/observe/observation.hpp"
