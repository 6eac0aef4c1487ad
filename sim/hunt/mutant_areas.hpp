#pragma once

#include <vector>

#include "sim/hunt/mutants.hpp"

/// The parts of all_mutants().
namespace bv::sim {

// mutants_shards.cpp
std::vector<mutant> journal_mutants();
std::vector<mutant> entity_mutants();
std::vector<mutant> time_mutants();
std::vector<mutant> follower_mutants();

// mutants_cluster.cpp
std::vector<mutant> replica_mutants();
std::vector<mutant> leader_mutants();
std::vector<mutant> feed_mutants();
std::vector<mutant> mistake_mutants();
std::vector<mutant> region_mutants();

// mutants_sagas.cpp
std::vector<mutant> saga_mutants();

// mutants_found.cpp
std::vector<mutant> found_mutants();

}  // namespace bv::sim
