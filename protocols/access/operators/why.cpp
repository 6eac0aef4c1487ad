#include "protocols/access/operators/why.hpp"

#include <algorithm>

#include "base/schema/json/json.hpp"
#include "protocols/access/callers/people.hpp"
#include "protocols/edge/policy/names.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/identity/contracts/why.hpp"
#include "runtime/refusal.hpp"

namespace bv::access {
namespace {

using identity::explanation::why;

result<edge::bearer> imagined(const why& asked, const std::string& tenant, const role_book& book,
                              const environment* around) {
  account found{asked.who};
  if (const auto email = smtp::parse_email(asked.who); around && email) {
    BV_ASSIGN(auto by_address, find_account(*around, tenant, *email));
    if (by_address.is_there()) found = std::move(by_address);
  } else if (around) {
    BV_ASSIGN(found.he, around->kept.look<person::contract>(tenant, asked.who));
  }
  const bool nobody = asked.who == edge::anonymous;
  auto roles = asked.roles                           ? split(*asked.roles, ' ')
               : nobody                              ? words()
               : asked.who.starts_with(guest_prefix) ? words{"guest"}
                                                     : roles_of(found.he);
  BV_TRY(book.check_roles(asked.roles ? roles : words()));
  auto made = book.bearer_with(nobody ? edge::proof::nothing : edge::proof::token, tenant, found.id, std::move(roles));
  made.factors = nobody ? 0 : 1;
  return made;
}

result<edge::element> action_of(const why& asked, const edge::door& door) {
  const auto name = asked.entity.substr(0, asked.entity.find('/')) + "." + asked.action;
  words known;
  for (const auto& one : edge::policy::vocabulary{door.contracts().all(), door.queries(), {}}.actions())
    if (known.emplace_back(one.name()) == name) return one;
  return failure(error_kind::not_found, "unknown_action",
                 "there is no action " + name + edge::policy::hint(name, known), "action");
}

/// Without one, what policies ask of it is open.
result<std::optional<bytes>> input_of(const why& asked, const edge::element& what) {
  if (!asked.input || (!what.command && !what.asked)) return std::nullopt;
  auto draft =
      what.command ? schema::message_draft(*what.of, *what.command) : schema::message_draft(what.asked->parameters());
  draft.set_body(*asked.input);
  if (what.command)
    for (const auto& field : what.command->parameters->fields())
      if (field.generated) draft.set_generated(field.name, "00000000000000000000000000000000");
  return draft.finish();
}

}  // namespace

const schema::query_contract& why_query::contract() const { return contract_of(why{}); }

result<bytes> why_query::answer(bytes_view parameters, const runtime::asking&, std::string_view tenant) const {
  if (!serving_) return failure(error_kind::unavailable, "starting", "the node is starting");
  why asked;
  BV_TRY(decode(parameters, asked));
  BV_TRY(validate(asked));
  BV_ASSIGN(const auto he, imagined(asked, std::string(tenant), *roles_, around_));
  BV_ASSIGN(const auto what, action_of(asked, *door_));
  BV_ASSIGN(const auto input, input_of(asked, what));
  std::optional<entity_key> entity;
  if (what.of && (what.is != edge::element::deed::listen || asked.entity.find('/') != std::string::npos)) {
    BV_ASSIGN(entity, door_->contracts().entity(asked.entity, tenant));
  }
  const auto told = wait_for<edge::explanation>(
      [&](auto done) { door_->entities().explain(door_->callers().imagine(he), what, entity, input, done); });
  if (!told.said && !runtime::is_refusal(told.said.error().kind)) return failure(told.said.error());

  identity::explanation::ruling made{
      told.said.has_value(), told.said ? "" : told.said.error().code, told.rule, {}, he.roles};
  if (told.rule.empty()) made.rule = "scope " + std::string(what.scope);
  if (!told.rule_id.empty()) made.rule += " (" + told.rule_id + ")";
  const bool his_own = what.of && what.of->owned() && edge::reach_of(he.scopes, what.scope) == edge::reach::own;
  made.because = !told.said           ? told.said.error().message
                 : !told.rule.empty() ? "a policy permits it, and none forbids it"
                 : his_own ? "a role grants the scope for the caller's own entities, and no policy forbids it"
                           : "a role grants the scope, and no policy forbids it";
  return encode(made);
}

}  // namespace bv::access
