#pragma once

#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/simulation/scenario.hpp>
#include <vector>

namespace bv::sim {

/// The shelves that people name whose commands were watched since `began`: with as much on them as there was
/// then, at today's price. What they have made themselves is not among them.
result<std::vector<prop>> session_shelves(event_source& from, const std::vector<client_script>& people,
                                          timestamp began);

}  // namespace bv::sim
