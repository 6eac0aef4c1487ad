#pragma once

#include <memory>
#include <string>

#include "base/schema/contract_files.hpp"
#include "sagas/engine/saga_settings.hpp"
#include "tools/server/lua/defined/core/pure_functions.hpp"
#include "tools/server/lua/defined/sagas/calls.hpp"

namespace bv::repl {

/// What the functions of one version of a saga share. A run's input is kept as JSON, which has no field numbers that
/// another version of the script could assign differently.
struct saga_script {
  std::string name;
  call_builders builders;
  schema::contract_set types;
  const schema::struct_type* input = nullptr;
  std::unique_ptr<pure_functions> functions;
};

/// The table at `index` as the input of a run. Raises what is wrong with it.
inline std::string saga_input_at(lua_State* in, int index, const saga_script& script) {
  constexpr auto input_bytes_max = sagas::configurable_payload_size_bytes_max;  // the engine checks the node's limit
  auto input = json_text_at(in, index, *script.input, "a saga's input");
  if (input.size() > input_bytes_max)
    raise_invalid(in, "too_long", "a saga's input must not exceed " + std::to_string(input_bytes_max) + " bytes");
  return input;
}

}  // namespace bv::repl
