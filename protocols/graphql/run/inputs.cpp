#include "protocols/graphql/run/inputs.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "protocols/graphql/checks/leaves.hpp"

namespace bv::graphql {
namespace {

using shape = schema::json_node::type;

/// A large variable that is used often would be that much larger.
constexpr std::size_t values_max = 200'000;

[[noreturn]] void wrong(std::string message, std::string_view where = {}) {
  throw error{error_kind::invalid, "wrong_variable", std::move(message), std::string(where)};
}

/// Tells of what goes wrong in there where it is.
template <class Do>
void inside(std::string_view name, Do what) {
  try {
    what();
  } catch (const error& why) {
    throw schema::inside(why, name);
  }
}

}  // namespace

void inputs::count(std::size_t values) {
  if ((values_ += values) > values_max)
    throw beyond("too_many_values", values_max, "values are allowed in variables and arguments");
}

void inputs::take_variables(const definition& of, const schema::json_node* given) {
  std::map<std::string_view, const schema::json_node*> said;
  if (given)
    for (const auto& one : schema::children_of(*given)) count(1), said[one.key] = &one;
  for (const auto& one : of.variables) try {
      const type_ref type{one.type, one.wraps};
      if (const auto found = said.find(one.name); found != said.end())
        put(variables_[one.name], *found->second, type, {});
      else if (one.preset)
        put(variables_[one.name], *one.preset, type, {});
      else if (type.required())
        wrong("is required: " + type.text());
    } catch (const error& found) {
      auto why = schema::inside(found, one.name);
      why.message = "$" + why.context + " " + why.message;
      throw fault{std::move(why), one.at};
    }
}

void inputs::put(schema::tape_builder& to, const schema::json_node& given, type_ref type, std::string_view key) {
  count(1);
  if (given.of == shape::null) {
    if (type.required()) wrong("must not be null");
    to.add(shape::null, key);
  } else if (type.is_list()) {
    to.open(shape::array, key);
    std::size_t index = 0;
    if (given.of != shape::array) put(to, given, type.element(), {});
    if (given.of == shape::array)
      for (const auto& one : schema::children_of(given))
        inside(schema::element("", index++), [&] { put(to, one, type.element(), {}); });
    to.close();
  } else if (type.named->is == sort::input && given.of == shape::object) {
    put_members(to, given, *type.named, key);
  } else if (const auto leaf = type.named->is_leaf() ? leaf_of(given, *type.named, to) : std::nullopt) {
    to.copy(*leaf, key);
  } else {
    wrong("is not a valid " + type.named->name);
  }
}

void inputs::put_members(schema::tape_builder& to, const schema::json_node& given, const named_type& type,
                         std::string_view key) {
  if (type.exactly_one && (given.children != 1 || first_child(given)->of == shape::null))
    wrong("must have exactly one field, which is not null");
  to.open(shape::object, key);
  for (const auto& one : schema::children_of(given)) {
    const auto def = std::ranges::find(type.inputs, one.key, &input_def::name);
    if (def == type.inputs.end()) wrong("is not a field of " + type.name, one.key);
    if (one.key != no_field) inside(one.key, [&] { put(to, one, def->type, one.key); });
  }
  for (const auto& def : type.inputs)
    if (def.must_be_given() && !find_member(given, def.name)) wrong("is required: " + def.type.text(), def.name);
  to.close();
}

/// A variable with a default may stand where null may not, and be null all the same.
const schema::json_node* inputs::variable_for(const value& written, bool required) const {
  const auto found = variables_.find(written.text);
  if (found == variables_.end()) return nullptr;
  if (required && found->second.root().of == shape::null)
    throw invalid("wrong_variable", "$" + std::string(written.text) + " must not be null here", written.at);
  return &found->second.root();
}

void inputs::put(schema::tape_builder& to, const value& written, type_ref type, std::string_view key) {
  count(1);
  if (written.is == value::kind::variable) {
    if (const auto* const said = variable_for(written, type.required())) count(said->span), to.copy(*said, key);
  } else if (written.is == value::kind::null) {
    to.add(shape::null, key);
  } else if (type.is_list()) {
    to.open(shape::array, key);
    for (const auto& one : written.is == value::kind::list ? std::span(written.parts) : std::span(&written, 1))
      put(to, one, type.element(), {});
    to.close();
  } else if (written.is == value::kind::object) {
    put_members(to, written.parts, type.named->inputs, key);
  } else {
    to.copy(*leaf_of(written, *type.named), key);
  }
}

void inputs::put_members(schema::tape_builder& to, const std::vector<value>& given, const std::vector<input_def>& known,
                         std::string_view key) {
  to.open(shape::object, key);
  for (const auto& one : given)
    if (one.name != no_field) put(to, one, std::ranges::find(known, one.name, &input_def::name)->type, one.name);
  to.close();
}

schema::tape_builder inputs::arguments(const std::vector<value>& given, const std::vector<input_def>& known) {
  schema::tape_builder made;
  if (!given.empty()) put_members(made, given, known, {});
  return made;
}

bool inputs::includes(const selection& one) const {
  return std::ranges::all_of(one.directives, [this](const directive& said) {
    const auto& condition = said.arguments.front();
    const bool truth =
        condition.is == value::kind::variable ? variable_for(condition, true)->truth : condition.text == "true";
    return truth == (said.name == "include");
  });
}

}  // namespace bv::graphql
