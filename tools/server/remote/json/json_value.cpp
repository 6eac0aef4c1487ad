#include "tools/server/remote/json/json_value.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "base/schema/json/json.hpp"
#include "base/schema/nearest.hpp"
#include "tools/server/remote/json/wide_integers.hpp"

namespace bv::remote {
namespace {

using node_kind = schema::json_node::type;

/// The shortest text that reads as the same number. A large one keeps an exponent, so that it is not taken for an exact
/// integer.
std::string real_json(double number) {
  if (!std::isfinite(number)) return "null";
  if (std::fabs(number) < static_cast<double>(wide_integer_min)) return fmt::format("{}", number);
  std::array<char, 32> text{};
  const auto written = std::to_chars(text.data(), text.data() + text.size(), number, std::chars_format::scientific);
  return {text.data(), written.ptr};
}

const schema::json_node* unless_null(const schema::json_node& node) {
  return node.of == node_kind::null ? nullptr : &node;
}

void append_name(std::string& path, std::string_view name) {
  if (!path.empty()) path += '.';
  path += name;
}

}  // namespace

json_value::json_value(const schema::json_node& root, json_fault& fault, std::string root_name)
    : node_(unless_null(root)), root_(&root), place_(&root), root_name_(std::move(root_name)), fault_(&fault) {}

json_value json_value::descendant(const schema::json_node& place) const {
  auto value = *this;
  value.node_ = unless_null(place);
  value.place_ = &place;
  return value;
}

json_value json_value::operator[](std::string_view name) const {
  if (node_ && !is(node_kind::object)) reject("must be an object");
  if (const auto* const member = is(node_kind::object) ? schema::find_member(*node_, name) : nullptr)
    return descendant(*member);
  auto absent = *this;
  absent.node_ = nullptr;
  append_name(absent.absent_path_, name);
  return absent;
}

std::string json_value::path() const {
  auto text = root_name_;
  for (const auto* parent = root_; parent != place_;) {
    const auto* child = schema::first_child(*parent);
    std::size_t index = 0;
    for (; schema::next_sibling(*child) <= place_; ++index) child = schema::next_sibling(*child);
    if (parent->of == node_kind::array)
      text += fmt::format("[{}]", index);
    else
      append_name(text, child->key);
    parent = child;
  }
  if (!absent_path_.empty()) append_name(text, absent_path_);
  return text;
}

void json_value::allow_only(std::initializer_list<std::string_view> names) const {
  if (!is(node_kind::object)) return reject("must be an object");
  for (const auto& member : schema::children_of(*node_))
    if (std::ranges::find(names, member.key) == names.end())
      reject(fmt::format("has \"{}\"; it may have {}", member.key, fmt::join(names, ", ")));
}

std::vector<json_value> json_value::elements() const {
  std::vector<json_value> all;
  if (node_ && !is(node_kind::array)) reject("must be an array");
  if (!is(node_kind::array)) return all;
  all.reserve(node_->children);
  for (const auto& element : schema::children_of(*node_)) all.push_back(descendant(element));
  return all;
}

std::vector<std::pair<std::string, json_value>> json_value::members() const {
  std::vector<std::pair<std::string, json_value>> all;
  if (node_ && !is(node_kind::object)) reject("must be an object");
  if (!is(node_kind::object)) return all;
  all.reserve(node_->children);
  for (const auto& member : schema::children_of(*node_)) all.emplace_back(member.key, descendant(member));
  return all;
}

std::string json_value::text() const {
  if (is(node_kind::text)) return std::string(node_->text);
  reject("must be a string");
  return {};
}

std::vector<std::string> json_value::texts() const {
  const auto values = elements();
  std::vector<std::string> all(values.size());
  std::ranges::transform(values, all.begin(), &json_value::text);
  return all;
}

std::int64_t json_value::integer(std::int64_t min, std::int64_t max) const {
  if (is(node_kind::integer) && node_->integer >= min && node_->integer <= max) return node_->integer;
  reject(fmt::format("must be an integer from {} to {}", min, max));
  return min;
}

bool json_value::flag() const {
  if (node_ && !is(node_kind::boolean)) reject("must be true or false");
  return is(node_kind::boolean) && node_->truth;
}

std::string json_value::json() const {
  if (!node_) return "null";
  std::string text;
  append_node(text, *node_);
  return text;
}

void json_value::reject(std::string_view problem) const {
  if (*fault_) return;
  const auto place = path();
  *fault_ = place.empty() ? std::string(problem) : fmt::format("{}: {}", place, problem);
}

void append_node(std::string& out, const schema::json_node& node, const schema::struct_type* type) {
  switch (node.of) {
    case node_kind::null: out += "null"; return;
    case node_kind::boolean: out += node.truth ? "true" : "false"; return;
    case node_kind::integer: out += std::to_string(node.integer); return;
    case node_kind::natural: out += std::to_string(node.natural); return;
    case node_kind::real: out += real_json(node.real); return;
    case node_kind::text: return schema::append_json_string(out, node.text);
    case node_kind::array:
    case node_kind::object: break;
  }
  const bool object = node.of == node_kind::object;
  out += object ? '{' : '[';
  const auto start = out.size();
  for (const auto& child : schema::children_of(node)) {
    const auto* const field = object && type ? type->find(child.key) : nullptr;
    if (object && type && !field) continue;
    if (out.size() > start) out += ',';
    if (object) {
      schema::append_json_string(out, child.key);
      out += ':';
    }
    append_node(out, child, field ? field->structure : type);
  }
  out += object ? '}' : ']';
}

result<bytes> message_from(const schema::struct_type& type, const schema::json_node* object) {
  if (object && widest_integer(type, *object) == integer_width::rounded)
    return failure(error_kind::invalid, "not_an_integer",
                   "an integer of 2^53 or more is written as a floating-point number, so it may be rounded");
  schema::message_draft draft(type);
  if (object) draft.set_body(*object);
  return draft.finish();
}

std::string definition_name(const json_value& name, std::string_view punctuation) {
  constexpr std::size_t size_max = 48;
  auto text = name.text();
  const auto allowed = fmt::format("abcdefghijklmnopqrstuvwxyz0123456789{}", punctuation);
  if (text.empty() || text.size() > size_max || text.find_first_not_of(allowed) != text.npos)
    name.reject(
        fmt::format("must be up to {} lowercase letters, digits and {}", size_max, fmt::join(punctuation, " or ")));
  return text;
}

std::string suggestion(std::string_view name, std::span<const std::string_view> known) {
  const auto nearest = schema::nearest_name(name, known);
  return nearest.empty() ? "" : fmt::format("; did you mean '{}'?", nearest);
}

}  // namespace bv::remote
