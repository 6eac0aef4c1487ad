#include "actors/devices/adapters/telemetry/formats/json_fields.hpp"

#include <algorithm>

#include "actors/devices/adapters/telemetry/formats/values.hpp"
#include "actors/devices/telemetry/contracts/exact_value.hpp"

namespace bv::telemetry {
namespace {

void flatten_children(const schema::json_node& parent, std::string& path, const flatten_rules& rules,
                      point_writer& writer) {
  const auto parent_size = path.size();
  const bool is_array = parent.of == schema::json_node::type::array;
  std::size_t index = 0;
  for (const auto& child : schema::children_of(parent)) {
    if (std::ranges::find(rules.skipped_keys, child.key) != rules.skipped_keys.end()) continue;
    if (parent_size > 0) path += '.';
    is_array ? path.append(std::to_string(index++)) : path.append(child.key);
    flatten(child, path, rules, writer);
    path.resize(parent_size);
  }
}

}  // namespace

// The recursion is bounded by schema::json_depth_max.
void flatten(const schema::json_node& value, std::string& path, const flatten_rules& rules, point_writer& writer) {
  using type = schema::json_node::type;
  switch (value.of) {
    case type::null: return;
    case type::boolean: return writer.write(path, value.truth ? 1.0 : 0.0);
    case type::integer: return writer.write(path, *number_of(value), exact_value_of(value.integer));
    case type::natural: return writer.write(path, *number_of(value), exact_value_of(value.natural));
    case type::real: return writer.write(path, *number_of(value));
    case type::array:
    case type::object: return flatten_children(value, path, rules, writer);
    case type::text:
      if (!rules.skips_text) return writer.write_text(path, value.text);
      if (const auto state = parse_switch(value.text)) writer.write(path, *state);
  }
}

}  // namespace bv::telemetry
