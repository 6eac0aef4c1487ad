#include "actors/devices/rules/twin_document.hpp"

#include <array>
#include <bitvelocity/toolkit/contract.hpp>
#include <charconv>
#include <cmath>

namespace bv::devices {
namespace {

using json_type = schema::json_node::type;

constexpr std::string_view json_null = "null";

tl::unexpected<error> not_a_twin(std::string why) {
  return failure(error_kind::invalid, "twin_patch_invalid", std::move(why));
}

/// 21.0 is written as 21, so that a device's spelling of a number does not leave a delta.
std::string canonical_real(double number) {
  if (std::trunc(number) == number && std::fabs(number) < 0x1p63)
    return std::to_string(static_cast<std::int64_t>(number));
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.begin(), digits.end(), number).ptr};
}

std::string canonical_scalar(const schema::json_node& node) {
  std::string text;
  switch (node.of) {
    case json_type::boolean: return node.truth ? "true" : "false";
    case json_type::integer: return std::to_string(node.integer);
    case json_type::natural: return std::to_string(node.natural);
    case json_type::real: return canonical_real(node.real);
    case json_type::text: schema::append_json_string(text, node.text); return text;
    default: return std::string(json_null);
  }
}

result<twin_document> read_value(const schema::json_node& node, std::size_t depth) {
  if (node.of != json_type::object && node.of != json_type::array) return twin_document{canonical_scalar(node), {}};
  if (depth > twin_depth_max) return not_a_twin("it has more than " + std::to_string(twin_depth_max) + " levels");
  twin_document made;
  for (const auto& child : schema::children_of(node)) {
    BV_ASSIGN(auto value, read_value(child, depth + 1));
    if (node.of == json_type::array)
      made.leaf.append(made.leaf.empty() ? "" : ",").append(to_json(value));
    else if (!made.members.emplace(child.key, std::move(value)).second)
      return not_a_twin("an object repeats a key");
  }
  if (node.of == json_type::array) made.leaf = "[" + made.leaf + "]";
  return made;
}

}  // namespace

result<twin_document> parse_twin(std::string_view json) {
  const auto tape = schema::json_tape::parse(json);
  if (!tape) return not_a_twin(describe(tape.error()));
  if (tape->root().of != json_type::object)
    return not_a_twin("it is " + std::string(schema::describe(tape->root().of)) + ", not an object");
  return read_value(tape->root(), 1);
}

std::string to_json(const twin_document& document) {
  if (!document.is_object()) return document.leaf;
  std::string text = "{";
  for (const auto& [key, value] : document.members) {
    if (text.size() > 1) text += ',';
    schema::append_json_string(text, key);
    text.append(":").append(to_json(value));
  }
  return text + '}';
}

twin_document patched(twin_document target, const twin_document& patch) {
  if (!patch.is_object()) return patch;
  target.leaf.clear();
  for (const auto& [key, change] : patch.members) {
    if (change.leaf == json_null) {
      target.members.erase(key);
      continue;
    }
    auto& member = target.members[key];
    member = patched(std::move(member), change);
  }
  return target;
}

twin_document changes_between(const twin_document& before, const twin_document& after) {
  twin_document patch;
  for (const auto& [key, value] : before.members)
    if (!after.members.contains(key)) patch.members[key].leaf = json_null;
  for (const auto& [key, value] : after.members) {
    const auto old = before.members.find(key);
    if (old == before.members.end())
      patch.members[key] = value;
    else if (old->second != value)
      patch.members[key] = value.is_object() ? changes_between(old->second, value) : value;
  }
  return patch;
}

twin_document delta_of(const twin_document& desired, const twin_document& reported) {
  twin_document delta;
  for (const auto& [key, wanted] : desired.members) {
    const auto actual = reported.members.find(key);
    if (actual != reported.members.end() && wanted.is_object() && actual->second.is_object()) {
      if (auto inner = delta_of(wanted, actual->second); !inner.members.empty()) delta.members[key] = std::move(inner);
    } else if (actual == reported.members.end() || actual->second != wanted) {
      delta.members[key] = wanted;
    }
  }
  return delta;
}

}  // namespace bv::devices
