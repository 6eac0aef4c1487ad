#include "protocols/edge/rights/authorize.hpp"

#include "base/schema/vocabulary.hpp"

namespace bv::edge {
namespace {

result<void> check_sender(const caller& who, const schema::aggregate_contract& of,
                          const schema::command_type& command) {
  const auto is_sent = [&](const char* by) { return of.name() + " accepts '" + command.name + "' from " + by; };
  if (command.internal) return failure(error_kind::not_found, "unknown_command", is_sent("the system only"));
  switch (command.sender) {
    case schema::sender::anybody:
    case schema::sender::maker: return {};  // who has made it, the entity knows
    case schema::sender::operators:
      if (who.is_operator()) return {};
      return failure(
          error_kind::forbidden, "forbidden",
          is_sent(
              "operators only: callers with the role admin or, in auth mode dev, those listed in [auth] operators"));
    case schema::sender::sagas: break;
  }
  return failure(error_kind::forbidden, "forbidden", is_sent("the platform's sagas only"));
}

/// The node itself is the default tenant's.
result<void> check_tenant(const caller& who, const element& what, const entity_key* entity) {
  const bool of_node =
      what.is == element::deed::cluster || what.is == element::deed::metrics || what.is == element::deed::resume;
  const auto whose = entity ? entity->tenant() : of_node ? entity_key::default_tenant : std::string_view(who.tenant());
  return check_tenant_access(who, whose);
}

error scope_missing(const caller& who, std::string_view scope) {
  return {error_kind::forbidden, "scope_missing",
          "this requires the scope " + std::string(scope) + ", which " + who.principal() + " does not have"};
}

}  // namespace

std::string element::name() const {
  constexpr const char* verbs[] = {"",        "read",    "listen",  "notify", "",
                                   "cluster", "metrics", "makeKey", "schema", "resumeReadModel"};
  if (asked) return "query." + asked->name();
  return (of ? of->name() : "node") + "." + (command ? command->name : verbs[static_cast<std::size_t>(is)]);
}

std::uintptr_t element::key() const {
  static_assert(alignof(schema::aggregate_contract) > static_cast<std::size_t>(deed::query));  // the last with a place
  const void* const place = command ? static_cast<const void*>(command) : asked ? static_cast<const void*>(asked) : of;
  return reinterpret_cast<std::uintptr_t>(place) + static_cast<std::uintptr_t>(is);
}

result<void> check_tenant_access(const caller& who, std::string_view tenant) {
  if (who.is().all_tenants || tenant == who.tenant()) return {};
  return failure(error_kind::forbidden, "other_tenant",
                 who.principal() + " belongs to the tenant " + who.tenant() + ", not to " + std::string(tenant));
}

error not_yours(const caller& who, std::string_view scope, std::string_view entity) {
  return {error_kind::forbidden, "not_yours",
          std::string(entity) + " does not belong to " + who.principal() +
              "; access to other users' data requires the scope " + std::string(scope) +
              schema::vocabulary::for_anybodys};
}

bool is_checked_by_saga(const caller& who, const element& what) {
  if (!what.command || what.of->name() != "saga") return false;
  if (what.command->name != "receive" && what.command->name != "startRun") return false;
  const bool as_operator = who.is_operator() && who.reach_of(what.scope) != reach::none;
  return !as_operator && who.reach_of(saga_signal_scope) != reach::none;
}

result<verdict> authorize(const caller& who, const element& what, const entity_key* entity) {
  BV_TRY(check_tenant(who, what, entity));
  if (is_checked_by_saga(who, what)) return verdict::granted;
  if (what.command) BV_TRY(check_sender(who, *what.of, *what.command));
  if (what.is == element::deed::resume && !who.is_operator())
    return failure(error_kind::forbidden, "forbidden",
                   "only an operator can resume a read model: a user with the role admin or, in auth mode dev, a user "
                   "listed in [auth] operators");
  const auto whose = who.reach_of(what.scope);
  if (whose == reach::none) return failure(scope_missing(who, what.scope));
  if (whose == reach::own && what.everybodys()) return failure(not_yours(who, what.scope, "the data that it returns"));
  if (whose == reach::any || !what.of || !(what.of->owned() || what.needs_membership())) return verdict::granted;
  if (!entity) return verdict::if_his_own;
  if (what.of->owned_by_id() && entity->id() == who.principal()) return verdict::granted;
  if (what.of->owner_fields().empty() && !what.needs_membership())
    return failure(not_yours(who, what.scope, entity->type_and_id()));
  return verdict::if_his_own;
}

schema::visible_fields visible_fields_of(const caller& who) {
  const bool gets_whole_messages = who.wire() == "rpc" || who.wire() == "local";
  // Only the data directory's owner and callers in auth mode dev are accepted by name. They can read everything anyway.
  const bool is_trusted = who.is().shown == proof::name && who.reach_of("*") == reach::any;
  return {.internal = gets_whole_messages && (is_trusted || holds(who.scopes(), schema::internal_fields_scope)),
          .secret = holds(who.scopes(), schema::secret_fields_scope),
          .retracted = holds(who.scopes(), schema::retracted_fields_scope)};
}

result<void> authorize_withheld(const caller& who, const schema::aggregate_contract& of) {
  for (const auto& scope : of.withheld_scopes())
    if (who.reach_of(scope) == reach::none) return failure(scope_missing(who, scope));
  return {};
}

}  // namespace bv::edge
