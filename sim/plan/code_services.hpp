// The simulator never runs the code steps of a remote saga. Scripted services respond in their place.
#pragma once

#include <algorithm>
#include <string_view>

#include "sagas/engine/domain.hpp"
#include "sagas/engine/workflow/workflow.hpp"

namespace bv::sim {

/// A `[[service]]` table with this prefix and a step's name makes that step a service of its own.
inline constexpr std::string_view code_service_prefix = "code:";
/// Responds for all other steps. Its outages affect every step.
inline constexpr std::string_view shared_code_service = "code:*";

inline bool may_have_code_steps(const sagas::definition& saga) { return saga.function && saga.function->is_remote(); }

inline bool may_have_code_steps(const domain_list& hosted) {
  return hosted && std::ranges::any_of(*hosted, [](const domain& candidate) {
           return std::ranges::any_of(candidate.definitions,
                                      [](const auto& saga) { return may_have_code_steps(saga); });
         });
}

}  // namespace bv::sim
