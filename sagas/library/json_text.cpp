#include <bitvelocity/json_text.hpp>

#include "base/schema/foreign/tape_builder.hpp"
#include "base/schema/json/json.hpp"

namespace bv {
namespace {

/// Copies a value of type `type`, or an array of such values. The parser has bounded the depth.
void copy_known_members(const schema::struct_type* type, const schema::json_node& value, schema::tape_builder& out) {
  using node_type = schema::json_node::type;
  if (type == nullptr || (value.of != node_type::object && value.of != node_type::array))
    return out.copy(value, value.key);
  out.open(value.of, value.key);
  for (const auto& child : schema::children_of(value)) {
    if (value.of == node_type::array)
      copy_known_members(type, child, out);
    else if (const auto* member = type->find_shown(child.key))
      copy_known_members(member->structure, child, out);
  }
  out.close();
}

}  // namespace

std::string detail::message_to_json(const schema::struct_type& type, std::string_view message) {
  return value_or_throw(schema::to_json(type, message));
}

result<std::string> detail::json_to_message(const schema::struct_type& type, std::string_view json) {
  BV_ASSIGN(const auto parsed, schema::json_tape::parse(json));
  schema::tape_builder known;
  copy_known_members(&type, parsed.root(), known);
  schema::message_draft draft(type);
  draft.set_body(known.root());
  return draft.finish();
}

json_text::json_text(std::string text) : text_(std::move(text)) {
  if (!text_.empty()) detail::throw_if_failed(schema::json_tape::parse(text_));
}

}  // namespace bv
