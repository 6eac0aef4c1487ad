#include "protocols/graphql/types/introspection.hpp"

#include <utility>

#include "base/text/split.hpp"

namespace bv::graphql {
namespace {

subject subject_of(type_ref type) { return {.thing = type.named, .wraps = type.wraps}; }

template <class Thing>
resolver text_of(std::string Thing::*member) {
  return {[member](std::string& out, const subject& on) { append_text(out, on.as<Thing>().*member); }};
}

resolver always(std::string_view json) {
  return {[json](std::string& out, const subject&) { out += json; }};
}

template <class Thing, class Parts>
resolver each_of(Parts Thing::*member) {
  return {.inner = [member](const step& at, const visit& each) {
    for (const auto& one : at.on.as<Thing>().*member) each({.thing = &one});
  }};
}

template <class Thing>
resolver type_of() {
  return {.inner = [](const step& at, const visit& each) { each(subject_of(at.on.as<Thing>().type)); }};
}

/// Of a __Type that is no list and may be null.
resolver if_named(resolver what) {
  return {[tell = std::move(what.tell)](std::string& out, const subject& on) {
    on.wraps.empty() ? tell(out, on) : static_cast<void>(out += "null");
  }};
}

/// A list that only one sort of type has.
resolver only_of(sort wanted, resolver list) {
  list.has = [wanted](const subject& on) { return on.wraps.empty() && on.as<named_type>().is == wanted; };
  return list;
}

void tell_kind(std::string& out, const subject& on) {
  constexpr std::string_view kinds[] = {"SCALAR", "ENUM", "OBJECT", "UNION", "INPUT_OBJECT"};
  append_text(out, on.wraps.empty()          ? kinds[static_cast<std::size_t>(on.as<named_type>().is)]
                   : on.wraps.front() == '!' ? "NON_NULL"
                                             : "LIST");
}

void tell_locations(std::string& out, const subject& on) {
  char before = '[';
  for (const auto one : on.as<directive_def>().locations) append_text(out += std::exchange(before, ','), one);
  out += ']';
}

void tell_one_of(std::string& out, const subject& on) {
  const auto& type = on.as<named_type>();
  type.is == sort::input ? append_truth(out, type.exactly_one) : append_text(out, {});
}

void each_field(const step& at, const visit& each) {
  for (const auto& one : at.on.as<named_type>().fields)
    if (!is_meta(one.name)) each({.thing = &one});
}

void each_member(const step& at, const visit& each) {
  for (const auto* one : at.on.as<named_type>().members) each({.thing = one});
}

void wrapped_type(const step& at, const visit& each) {
  if (!at.on.wraps.empty()) each({.thing = at.on.thing, .wraps = at.on.wraps.substr(1)});
}

class meta_types {
 public:
  explicit meta_types(type_system& to) : to_(to) {}

  void add() {
    describe<field_def>(field_);
    describe<input_def>(input_);
    describe<enum_value>(value_);
    describe<directive_def>(directive_);
    field_.fields.push_back({"args", {&input_, "![!"}, {}, each_of(&field_def::arguments), with_deprecated_});
    field_.fields.push_back({"type", {&type_, "!"}, {}, type_of<field_def>()});
    input_.fields.push_back({"type", {&type_, "!"}, {}, type_of<input_def>()});
    input_.fields.push_back({"defaultValue", {to_.text}, {}, text_of(&input_def::preset)});
    directive_.fields.push_back({"isRepeatable", {to_.truth, "!"}, {}, always("false")});
    directive_.fields.push_back({"locations", {&locations(), "![!"}, {}, {tell_locations}});
    directive_.fields.push_back({"args", {&input_, "![!"}, {}, each_of(&directive_def::arguments), with_deprecated_});
    describe_types();
    describe_schema();
    add_roots();
  }

 private:
  named_type& words(const std::string& name, std::string_view all) {
    auto& made = to_.add(sort::enumeration, name);
    for (const auto& one : split(all, ' ')) made.values.push_back({one, one});
    return made;
  }
  named_type& locations() {
    return words(
        "__DirectiveLocation",
        "QUERY MUTATION SUBSCRIPTION FIELD FRAGMENT_DEFINITION FRAGMENT_SPREAD INLINE_FRAGMENT VARIABLE_DEFINITION "
        "SCHEMA SCALAR OBJECT FIELD_DEFINITION ARGUMENT_DEFINITION INTERFACE UNION ENUM ENUM_VALUE INPUT_OBJECT "
        "INPUT_FIELD_DEFINITION DIRECTIVE_DEFINITION");
  }

  /// Contracts only grow: nothing is deprecated.
  template <class Thing>
  void describe(named_type& as) {
    as.fields.push_back({"name", {to_.text, "!"}, {}, text_of(&Thing::name)});
    as.fields.push_back({"description", {to_.text}, {}, text_of(&Thing::doc)});
    as.fields.push_back({"isDeprecated", {to_.truth, "!"}, {}, always("false")});
    as.fields.push_back({"deprecationReason", {to_.text}, {}, always("null")});
  }

  void describe_types() {
    const auto& kinds = words("__TypeKind", "SCALAR OBJECT INTERFACE UNION ENUM INPUT_OBJECT LIST NON_NULL");
    auto& all = type_.fields;
    all.push_back({"kind", {&kinds, "!"}, {}, {tell_kind}});
    all.push_back({"name", {to_.text}, {}, if_named(text_of(&named_type::name))});
    all.push_back({"description", {to_.text}, {}, if_named(text_of(&named_type::doc))});
    all.push_back({"specifiedByURL", {to_.text}, {}, always("null")});
    all.push_back({"fields", {&field_, "[!"}, {}, only_of(sort::object, {.inner = each_field}), with_deprecated_});
    all.push_back(
        {"interfaces", {&type_, "[!"}, {}, only_of(sort::object, {.inner = [](const step&, const visit&) {}})});
    all.push_back({"possibleTypes", {&type_, "[!"}, {}, only_of(sort::one_of, {.inner = each_member})});
    all.push_back({"enumValues",
                   {&value_, "[!"},
                   {},
                   only_of(sort::enumeration, each_of(&named_type::values)),
                   with_deprecated_});
    all.push_back(
        {"inputFields", {&input_, "[!"}, {}, only_of(sort::input, each_of(&named_type::inputs)), with_deprecated_});
    all.push_back({"ofType", {&type_}, {}, {.inner = wrapped_type}});
    all.push_back({"isOneOf", {to_.truth}, {}, if_named({tell_one_of})});
  }

  void describe_schema() {
    constexpr std::uint32_t types_assumed = 100;
    const auto root = [](named_type* const& type) {
      return resolver{.inner = [&type](const step&, const visit& each) {
        if (type) each({.thing = type});
      }};
    };
    const auto each_type = [](const step& at, const visit& each) {
      for (const auto& one : at.on.as<type_system>().all()) each({.thing = &one});
    };
    auto& all = schema_.fields;
    all.push_back({"description", {to_.text}, {}, always("null")});
    all.push_back({"types", {&type_, "![!"}, {}, {.inner = each_type}, {}, types_assumed});
    all.push_back({"queryType", {&type_, "!"}, {}, root(to_.query)});
    all.push_back({"mutationType", {&type_}, {}, root(to_.mutation)});
    all.push_back({"subscriptionType", {&type_}, {}, root(to_.subscription)});
    all.push_back({"directives",
                   {&directive_, "![!"},
                   {},
                   each_of(&type_system::directives),
                   {{"includeDeprecated", {to_.truth, "!"}, {}, "false"}}});
  }

  void add_roots() {
    const auto ask = [&all = to_](const step& at, const std::function<void(result<fetched>)>& answer) {
      answer(at.by->door.entities().allow(at.by->who, edge::element::description()).map([&] {
        return fetched{{std::shared_ptr<const void>(), &all}};
      }));
    };
    const auto by_name = [](const step& at, const visit& each) {
      if (const auto* const found = at.on.as<type_system>().find(*at.text("name"))) each({.thing = found});
    };
    to_.query->fields.push_back({"__schema", {&schema_, "!"}, {}, {.ask = ask}});
    to_.query->fields.push_back({"__type", {&type_}, {}, {.inner = by_name, .ask = ask}, {{"name", {to_.text, "!"}}}});
  }

  type_system& to_;
  named_type &schema_ = to_.add(sort::object, "__Schema"), &type_ = to_.add(sort::object, "__Type");
  named_type &field_ = to_.add(sort::object, "__Field"), &input_ = to_.add(sort::object, "__InputValue");
  named_type &value_ = to_.add(sort::object, "__EnumValue"), &directive_ = to_.add(sort::object, "__Directive");
  const std::vector<input_def> with_deprecated_{{"includeDeprecated", {to_.truth}, {}, "false"}};
};

}  // namespace

void add_introspection(type_system& to) { meta_types(to).add(); }

}  // namespace bv::graphql
