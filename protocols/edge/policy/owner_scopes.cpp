#include "protocols/edge/policy/owner_scopes.hpp"

#include <algorithm>
#include <cstdint>

#include "base/schema/wire_layout.hpp"

namespace bv::edge {
namespace {

using owner_scope_set = std::set<std::string, std::less<>>;

void add_declared_owner_scopes(const schema::struct_type& type, owner_scope_set& found) {
  for (const auto& field : type.fields()) {
    if (field.structure) add_declared_owner_scopes(*field.structure, found);
    if (!field.enumeration) continue;
    for (const auto& scope : field.enumeration->owner_scopes)
      if (!scope.empty()) found.insert(scope);
  }
}

void add_owner_scope_of_value(const schema::enum_type& type, std::uint64_t value, owner_scope_set& found) {
  if (value < type.owner_scopes.size() && !type.owner_scopes[value].empty()) found.insert(type.owner_scopes[value]);
}

/// A struct that is neither present nor optional has its default values, which count too.
void add_used_owner_scopes(const schema::struct_type& type, capnp::AnyStruct::Reader value, owner_scope_set& found) {
  for (const auto& field : type.fields()) {
    if (type.is_union() && &field != &schema::member_of(type, value)) continue;
    if (field.of == schema::kind::enumeration && !schema::is_absent_scalar(value.getDataSection(), field))
      add_owner_scope_of_value(*field.enumeration, schema::read_bits(value.getDataSection(), field), found);
    if (schema::is_inline(field.of)) continue;
    const auto pointer = schema::pointer_of(value, field);
    if (field.optional && pointer.isNull()) continue;
    if (field.of == schema::kind::structure) {
      add_used_owner_scopes(*field.structure, pointer.getAs<capnp::AnyStruct>(), found);
    } else if (field.structure) {
      for (const auto element : schema::structs_of(pointer)) add_used_owner_scopes(*field.structure, element, found);
    } else if (field.enumeration) {
      for (const auto element : pointer.getAs<capnp::List<std::uint16_t>>())
        add_owner_scope_of_value(*field.enumeration, element, found);
    }
  }
}

/// Whether the command's rules reject a caller who is a party to the matter. They see only the represented user, so
/// acting for another would evade them.
bool excludes_parties(const schema::command_type& command) {
  return std::ranges::any_of(command.rejections, [](const schema::rejection& declared) {
    return declared.code == "own_payment" ||
           (declared.code.ends_with("_yours") && !declared.code.ends_with("not_yours"));
  });
}

/// A command declares this rejection if other users would take it for the represented user's own words.
constexpr std::string_view own_name_required = "own_name_required";

auto reserved_for_owner(const caller& who, std::string_view scope) {
  return failure(error_kind::forbidden, "not_yours",
                 who.actor() + " cannot use the scope " + std::string(scope) +
                     " for another user; the owner must send this request");
}

}  // namespace

owner_scopes::owner_scopes(const contract_book& contracts) {
  for (const auto* contract : contracts.all())
    for (const auto& command : contract->commands()) {
      owner_scope_set declared;
      add_declared_owner_scopes(*command.parameters, declared);
      if (!declared.empty()) commands_.insert(&command);
      scopes_.merge(declared);
    }
}

result<verdict> owner_scopes::restrict(const policy::question& request, verdict allowed) const {
  const auto& who = request.who;
  const auto& action = request.what;
  if (!action.command) return allowed;
  if (who.acts_for_another() && scopes_.contains(action.scope)) return reserved_for_owner(who, action.scope);
  if (who.acts_for_another() && excludes_parties(*action.command))
    return failure(
        error_kind::forbidden, "forbidden",
        who.actor() + " cannot send " + action.command->name + " for another user; send it in your own name");
  if (who.acts_for_another() &&
      std::ranges::count(action.command->rejections, own_name_required, &schema::rejection::code) > 0)
    return failure(error_kind::forbidden, "own_name_required",
                   who.actor() + " cannot send " + action.command->name + " in the name of another user");
  if (!request.input || !request.entity || !commands_.contains(action.command)) return allowed;

  owner_scope_set needed;
  BV_TRY(schema::read_message(*request.input, [&](capnp::MessageReader& message) {
    add_used_owner_scopes(action.of->command_root(), message.getRoot<capnp::AnyStruct>(), needed);
  }));
  if (needed.empty()) return allowed;
  for (const auto& scope : needed)
    if (who.reach_of(scope) == reach::none)
      return failure(error_kind::forbidden, "scope_missing",
                     "this also requires the scope " + scope + ", which " + who.actor() + " does not have");
  if (who.acts_for_another()) return reserved_for_owner(who, *needed.begin());
  if (!action.of->owned() || (action.of->owned_by_id() && request.entity->id() == who.principal())) return allowed;
  if (action.of->owner_fields().empty()) return reserved_for_owner(who, *needed.begin());
  return allowed == verdict::granted ? verdict::if_his_own : allowed;
}

}  // namespace bv::edge
