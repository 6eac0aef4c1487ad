#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "sagas/engine/workflow/workflow.hpp"
#include "tools/server/remote/catalog.hpp"

namespace bv::remote {

/// One version of a saga's function, in a handler.
struct remote_function {
  handler_context context;
  std::string saga;
  std::uint32_t version = 1;
  const schema::struct_type* input = nullptr;
};

/// Sends the handler a run's input and history for each decision. The run's decoded input must be a std::string of JSON.
std::shared_ptr<const sagas::workflow> make_remote_workflow(remote_function function);

}  // namespace bv::remote
