#pragma once

#include <functional>
#include <memory>
#include <string>

#include "sagas/engine/resilience/downstream.hpp"
#include "sagas/engine/workflow/workflow.hpp"

namespace bv::sim {

/// Returns a node's client for the service that responds in the place of the code step with this name.
using code_service_finder = std::function<std::unique_ptr<sagas::external_service>(const std::string& step)>;

/// `function` for one process of a node, with its code steps sent to services. `later` must outlive its use.
std::shared_ptr<const sagas::workflow> with_scripted_code(std::shared_ptr<const sagas::workflow> function,
                                                          code_service_finder find_service, sagas::timer& later);

}  // namespace bv::sim
