#include "protocols/graphql/checks/values.hpp"

#include <algorithm>

#include "protocols/graphql/checks/leaves.hpp"

namespace bv::graphql {
namespace {

bool is_subtype(type_ref given, type_ref wanted) {
  if (wanted.required() && !given.required()) return false;
  if (given.is_list() != wanted.is_list()) return false;
  return given.is_list() ? is_subtype(given.element(), wanted.element()) : given.named == wanted.named;
}

}  // namespace

void value_check::arguments(const std::vector<value>& given, const std::vector<input_def>& known, std::string_view of,
                            place at, bool exactly_one) {
  for (const auto& said : given) {
    const auto def = std::ranges::find(known, said.name, &input_def::name);
    if (def == known.end())
      found.add_unknown("unknown_argument", in_quotes(of) + " does not take ", said.name, known, said.at);
    else if (find_named(given, said.name) != &said)
      found.add("duplicate_argument", in_quotes(said.name) + " is given twice", said.at);
    else
      one({&said, def->type, !def->preset.empty(), exactly_one});
  }
  for (const auto& def : known)
    if (def.must_be_given() && !find_named(given, def.name))
      found.add("missing_argument", in_quotes(of) + " needs " + def.name + ": " + def.type.text(), at);
  if (exactly_one && (given.size() != 1 || given.front().is == value::kind::null))
    found.add("wrong_value", in_quotes(of) + " requires exactly one non-null field", at);
}

void value_check::one(const variable_use& here) {
  const auto& written = *here.written;
  const auto& type = *here.wanted.named;
  if (written.is == value::kind::variable) return uses.push_back(here);
  if (written.is == value::kind::null) {
    if (!here.wanted.required()) return;
  } else if (here.wanted.is_list()) {
    if (written.is != value::kind::list) return one({&written, here.wanted.element()});
    for (const auto& part : written.parts) one({&part, here.wanted.element()});
    return;
  } else if (type.is == sort::input) {
    if (written.is == value::kind::object)
      return arguments(written.parts, type.inputs, type.name, written.at, type.exactly_one);
  } else if (leaf_of(written, type)) {
    return;
  } else if (type.is == sort::enumeration && written.is == value::kind::word) {
    return found.add_unknown("wrong_value", type.name + " has no value ", written.text, type.values, written.at);
  }
  found.add("wrong_value", "expected a value of type " + here.wanted.text(), written.at);
}

bool fits(const variable& defined, const variable_use& use) {
  const type_ref given{defined.type, defined.wraps};
  if (use.of_one_of && !given.required()) return false;
  const bool preset = use.has_preset || (defined.preset && defined.preset->is != value::kind::null);
  return is_subtype(given, preset ? use.wanted.nullable() : use.wanted);
}

}  // namespace bv::graphql
