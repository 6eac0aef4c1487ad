#include "protocols/edge/policy/names.hpp"

#include <algorithm>

#include "base/schema/nearest.hpp"
#include "base/text/split.hpp"

namespace bv::edge::policy {
namespace {

using source = attribute::source;

struct built_in {
  std::string_view of, name;
  source from;
  type is;
};
constexpr built_in built_ins[] = {
    {"principal", "id", source::id, type::text},
    {"principal", "tenant", source::tenant, type::text},
    {"principal", "actor", source::actor, type::text},
    {"principal", "proof", source::proof, type::text},
    {"principal", "factors", source::factors, type::number},
    {"resource", "id", source::entity, type::text},
    {"context", "wire", source::wire, type::text},
    {"context", "address", source::address, type::text},
    {"context", "now", source::now, type::number},
    {"context", "hour", source::hour, type::number},
    {"context", "weekday", source::weekday, type::number},
};

bool offers(const built_in& one, const place& of, const element& action) {
  return one.of == of.written && (one.from != source::entity || action.of);
}

const schema::struct_type* input_of(const element& action) {
  return action.command ? action.command->parameters : action.asked ? &action.asked->parameters() : nullptr;
}

std::optional<type> type_of(const schema::field& of) {
  using schema::kind;
  if (of.of == kind::boolean) return type::truth;
  if (is_integer(of.of)) return type::number;
  if (of.of == kind::text || of.of == kind::enumeration) return type::text;
  if (of.of == kind::structure) return type::record;
  if (of.of == kind::list && of.element == kind::text) return type::texts;
  return std::nullopt;
}

}  // namespace

tl::unexpected<error> invalid(const expression& at, std::string why) {
  return failure(error_kind::invalid, "policy_invalid", std::move(why), std::to_string(at.line));
}

std::string hint(std::string_view wrong, const std::vector<std::string>& known) {
  constexpr std::size_t listed_max = 20;
  const std::vector<std::string_view> views(known.begin(), known.end());
  if (const auto near = schema::nearest_name(wrong, views); !near.empty())
    return "; did you mean " + std::string(near) + "?";
  return known.empty() || known.size() > listed_max ? "" : "; there are " + join(known, ", ");
}

result<place> find_variable(const expression& name, const element& action) {
  if (name.text == "principal" || name.text == "context") return place{name.text};
  if (name.text == "resource")
    return place{name.text, type::record, {source::state}, action.of ? &action.of->state() : nullptr};
  if (name.text == "action")
    return invalid(name, "action has no members: compare it, as in action == Action::\"note.clear\"");
  return invalid(name, "there is no " + name.text + hint(name.text, {"principal", "action", "resource", "context"}));
}

result<std::optional<place>> find_member(const place& of, const expression& name, const element& action) {
  if (of.is != type::record) return invalid(name, of.written + " has no members");
  const auto written = of.written + "." + name.text;
  for (const auto& one : built_ins)
    if (offers(one, of, action) && one.name == name.text) return place{written, one.is, {one.from}};
  if (written == "context.input" && input_of(action))
    return place{written, type::record, {source::input}, input_of(action)};
  const auto* const field = of.fields ? of.fields->find_shown(name.text) : nullptr;
  if (!field) return std::nullopt;
  const auto is = type_of(*field);
  if (!is)
    return invalid(
        name,
        written +
            " has a type that policies cannot read; they support booleans, integers, strings and lists of strings");
  place found{written, *is, of.read, field->structure, field->enumeration, field->optional || of.fields->is_union()};
  found.read.path.push_back(field);
  return found;
}

std::vector<std::string> members_of(const place& of, const element& action) {
  std::vector<std::string> all;
  for (const auto& one : built_ins)
    if (offers(one, of, action)) all.emplace_back(one.name);
  if (of.written == "context" && input_of(action)) all.emplace_back("input");
  if (of.fields)
    for (const auto& field : of.fields->fields())
      if (!field.internal) all.push_back(field.name);
  return all;
}

std::vector<std::string> groups_of(const element& action) {
  const auto own = action.name();
  return {own, own.substr(0, own.find('.')), action.changes() ? "commands" : "reads"};
}

std::vector<element> vocabulary::actions() const {
  std::vector all{element::cluster(), element::metrics(), element::key_making(), element::description(),
                  element::read_model_resumption()};
  for (const auto* of : aggregates) {
    all.insert(all.end(), {element::state_of(*of), element::events_of(*of), element::notices_of(*of)});
    for (const auto& command : of->commands())
      if (!command.internal) all.push_back(element::command_of(*of, command));
  }
  for (const auto* query : queries) all.push_back(element::query(*query));
  return all;
}

}  // namespace bv::edge::policy
