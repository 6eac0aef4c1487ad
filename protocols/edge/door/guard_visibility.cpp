// What a caller may see of the messages that it may read.

#include <utility>

#include "protocols/edge/door/guard_parts.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::edge {

result<void> guard::parts::check_full_read(const caller& who, const entity_key& entity) const {
  const auto* const contract = contracts.find(entity.type());
  if (!contract) return failure(unknown_type(entity.type()));
  BV_TRY(callers.check_time(who));
  for (const auto& what : {element::state_of(*contract), element::events_of(*contract)}) {
    BV_ASSIGN(const auto decision, weigh(rules().get(), {who, what, &entity}).said);
    if (decision != verdict::granted) return failure(not_yours(who, what.scope, entity.type_and_id()));
  }
  return authorize_withheld(who, *contract);
}

result<bool> guard::parts::may_read_source(const caller& who, const message_origin& origin,
                                           std::string_view source) const {
  // Such a caller has access only as the owner, for whom the data was copied.
  if (const auto* const derived = origin.contract; derived && derived->owned() &&
                                                   who.reach_of(derived->state_scope()) == reach::own &&
                                                   who.reach_of(derived->events_scope()) != reach::any)
    return true;
  const auto tenant =
      origin.entity.empty() ? std::string_view(who.tenant()) : origin.entity.substr(0, origin.entity.find('/'));
  const auto entity = contracts.entity(source, tenant);
  // The type may belong to an application that is turned off.
  if (!entity) return !source.starts_with("bv_") || who.reach_of("*") == reach::any;
  if (check_full_read(who, *entity)) return true;
  const auto what = element::events_of(*contracts.find(entity->type()));
  if (!what.needs_membership() || weigh(rules().get(), {who, what, &*entity}).said != verdict::if_his_own) return false;
  const auto membership = check_membership(who, what, *entity);
  if (runtime::is_deferred(membership)) return failure(membership.error());
  return membership.has_value();
}

visibility guard::parts::visibility_of(const caller& who) const {
  return {visible_fields_of(who),
          [self = shared_from_this(), who](const message_origin& origin, std::string_view source) {
            return self->may_read_source(who, origin, source);
          }};
}

runtime::view_handler guard::parts::redacting(const caller& who, const schema::aggregate_contract& contract,
                                              const entity_key& entity, runtime::view_handler answer) const {
  if (!schema::needs_redaction(contract.state(), visible_fields_of(who), false)) return answer;
  return
      [&contract, entity, reader = visibility_of(who), answer = std::move(answer)](result<runtime::entity_view> seen) {
        // Without keys, because the state has been decrypted for the policies.
        const auto done = seen ? redactor().redact(contract.state(), seen->state, {&contract, entity.text()}, reader)
                               : result<void>();
        answer(done ? std::move(seen) : failure(done.error()));
      };
}

visibility guard::visibility_of(const caller& who) const { return parts_->visibility_of(who); }

result<void> guard::check_full_read(const caller& who, const entity_key& entity) const {
  return parts_->check_full_read(who, entity);
}

}  // namespace bv::edge
