#include "protocols/edge/door/authorize.hpp"

#include "protocols/schema/vocabulary.hpp"

namespace bv::edge {
namespace {

result<void> check_sender(const caller& who, const schema::aggregate_contract& of,
                          const schema::command_type& command) {
  const auto is_sent = [&](const char* by) { return of.name() + " is sent '" + command.name + "' by " + by; };
  if (command.internal) return failure(error_kind::not_found, "unknown_command", is_sent("the system only"));
  switch (command.sender) {
    case schema::sender::anybody:
    case schema::sender::maker: return {};  // who has made it, the entity knows
    case schema::sender::operators:
      if (who.is_operator()) return {};
      return failure(error_kind::forbidden, "forbidden",
                     is_sent("operators only; the node's config names them: [auth] operators"));
    case schema::sender::sagas: break;
  }
  return failure(error_kind::forbidden, "forbidden", is_sent("the platform's sagas only"));
}

}  // namespace

error not_yours(const caller& who, std::string_view scope, std::string_view entity) {
  return {error_kind::forbidden, "not_yours",
          std::string(entity) + " is not " + who.principal() + "'s; for that of others it takes the scope " +
              std::string(scope) + schema::vocabulary::for_anybodys};
}

result<verdict> authorize(const caller& who, const element& what, const entity_key* entity) {
  if (what.command) BV_TRY(check_sender(who, *what.of, *what.command));
  const auto whose = who.reach_of(what.scope);
  if (whose == reach::none)
    return failure(error_kind::forbidden, "scope_missing",
                   "that takes the scope " + std::string(what.scope) + ", which " + who.principal() + " does not have");
  if (whose == reach::own && what.everybodys) return failure(not_yours(who, what.scope, "all that it shows"));
  if (whose == reach::any || !what.of || !what.of->owned()) return verdict::granted;
  if (!entity) return verdict::if_his_own;
  if (what.of->owned_by_id() && entity->id() == who.principal()) return verdict::granted;
  if (what.of->owner_fields().empty()) return failure(not_yours(who, what.scope, entity->type_and_id()));
  return verdict::if_his_own;
}

}  // namespace bv::edge
