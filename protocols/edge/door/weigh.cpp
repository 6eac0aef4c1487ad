#include "protocols/edge/door/weigh.hpp"

#include <algorithm>

#include "base/schema/wire_layout.hpp"

namespace bv::edge {
namespace {

ruling forbidden_by(const policy::rule& rule) {
  const auto which = rule.id.empty() ? "a policy" : "the policy " + rule.id;
  return {failure(error_kind::forbidden, "policy_forbids", rule.why.empty() ? which + " forbids it" : rule.why), &rule};
}

ruling with_policies(const policy::policies& rules, const policy::question& asked, result<verdict> by_contract) {
  // Tenants and senders are not for policies to open.
  if (!by_contract && by_contract.error().code != "scope_missing" && by_contract.error().code != "not_yours")
    return {std::move(by_contract)};
  const auto& limit = asked.who.is().limit;
  const bool wants_permit =
      by_contract != verdict::granted && (!limit || reach_of(*limit, asked.what.scope) != reach::none);
  const auto decided = rules.decide(asked, wants_permit);
  if (!decided) return {failure(decided.error())};
  if (decided->forbids) return forbidden_by(*decided->forbids);
  const bool may_be_granted = by_contract || decided->permits || decided->may_permit;
  const bool open = decided->may_forbid || (decided->may_permit && !decided->permits);
  if (open && may_be_granted && asked.entity && !asked.state) return {verdict::if_state_allows};
  if (decided->may_forbid && may_be_granted) return forbidden_by(*decided->may_forbid);
  return decided->permits ? ruling{verdict::granted, decided->permits} : ruling{std::move(by_contract)};
}

/// Whether the request is for an entity that has the same ID and refers to that one, such as an order's payment.
bool is_request_for_companion(const policy::question& asked, const entity_key& entity) {
  if (!asked.what.of || asked.entity->tenant() != entity.tenant() || asked.entity->id() != entity.id()) return false;
  return std::ranges::any_of(asked.what.of->state().fields(),
                             [&](const schema::field& field) { return field.refers == entity.type(); });
}

/// Whether the request is for that entity or its companion, or is a query with a parameter that refers to it.
bool is_request_about(const policy::question& asked, const entity_key& entity) {
  if (asked.entity) return *asked.entity == entity || is_request_for_companion(asked, entity);
  if (!asked.what.asked || !asked.input) return false;
  bool refers = false;
  const auto read = schema::read_message(*asked.input, [&](capnp::MessageReader& message) {
    refers = std::ranges::any_of(asked.what.asked->parameters().fields(), [&](const schema::field& parameter) {
      return parameter.refers == entity.type() &&
             schema::read_text(message.getRoot<capnp::AnyStruct>(), parameter) == entity.id();
    });
  });
  return read && refers;
}

}  // namespace

ruling weigh(const policy::policies* rules, const policy::question& asked) {
  const auto& who = asked.who;
  if (const auto& only = who.is().only; only && !is_request_about(asked, *only))
    return {failure(error_kind::forbidden, "forbidden",
                    "this link gives access to " + std::string(only->type_and_id()) + " only")};
  ruling made{authorize(who, asked.what, asked.entity)};
  // No policy locks out who could change it.
  if (rules &&
      !(who.is().shown == proof::name && who.is_operator() && who.source() == runtime::origin::operators_socket))
    made = with_policies(*rules, asked, std::move(made.said));
  if (!made.said && made.said.error().kind == error_kind::forbidden && who.is().shown == proof::nothing)
    made.said = failure(error_kind::unauthenticated, "login_required",
                        "send a bearer token or API key, or log in: " + made.said.error().message);
  return made;
}

bool is_privileged(const caller& who, const element& what, const entity_key* entity) {
  if (who.acts_for_another()) return true;
  if (what.is_signal() || is_checked_by_saga(who, what)) return false;
  if (what.of && what.of->for_members()) return who.reach_of(what.scope) != reach::own;
  if (!what.of || !what.of->owned()) return what.everybodys() || what.command;
  if (entity && what.of->owned_by_id())
    return entity->id() != who.principal() &&
           (who.reach_of(what.scope) != reach::own || what.of->owner_fields().empty());
  return who.reach_of(what.scope) != reach::own;
}

}  // namespace bv::edge
