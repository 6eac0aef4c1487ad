// The options of a workflow's definition.
#include <bitvelocity/workflow.hpp>

#include "base/schema/json/json_tape.hpp"

namespace bv {

saga_definition detail::json_input_definition(std::string name, version number) {
  saga_definition made;
  made.name = std::move(name);
  made.version = number.number;
  made.input_from_json = made.input_to_json = [](std::string_view json) -> result<std::string> {
    if (!json.empty()) BV_TRY(schema::json_tape::parse(json));
    return std::string(json.empty() ? "{}" : json);
  };
  made.decode_input = [check = made.input_from_json](bytes_view input) -> result<sagas::saga_input> {
    BV_ASSIGN(auto json, check(input));
    return std::make_shared<const json_text>(std::move(json));
  };
  return made;
}

workflow_builder& workflow_builder::owner_signals(std::vector<std::string> signals) {
  definition_.owner_signals = std::move(signals);
  return *this;
}

workflow_builder& workflow_builder::deadline(duration after_start) {
  definition_.deadline = after_start;
  return *this;
}

workflow_builder& workflow_builder::dormant() {
  definition_.dormant = true;
  return *this;
}

workflow_builder& workflow_builder::owner_can_read() {
  definition_.owner_can_read = true;
  return *this;
}

workflow_builder& workflow_builder::users_can_start() {
  definition_.users_can_start = true;
  return *this;
}

workflow_builder& workflow_builder::repeatable() {
  definition_.repeatable = true;
  return *this;
}

}  // namespace bv
