#include "protocols/edge/door/read_gate.hpp"

#include "base/schema/wire_layout.hpp"

namespace bv::edge {

result<read_gate> read_gate::of_query(const guard& entities, const caller& who, const schema::query_contract& query,
                                      bytes_view parameters) {
  read_gate gate(entities, who);
  for (const auto& field : query.parameters().fields()) {
    if (!field.for_members) continue;
    const auto* const contract = entities.contracts().find(field.refers);
    if (!contract) return failure(unknown_type(field.refers));
    std::string id;
    BV_TRY(schema::read_message(parameters, [&](capnp::MessageReader& message) {
      id = schema::read_text(message.getRoot<capnp::AnyStruct>(), field);
    }));
    auto entity = entity_key::make(who.tenant(), contract->name(), id);
    if (!entity) return failure(entity.error().kind, entity.error().code, entity.error().message, field.name);
    gate.needed_.emplace_back(element::state_of(*contract), *std::move(entity));
  }
  return gate;
}

read_gate::read_gate(guard entities, caller who, const element& what, const entity_key& entity)
    : read_gate(std::move(entities), std::move(who)) {
  if (what.needs_membership()) needed_.emplace_back(what, entity);
}

void read_gate::check_from(std::size_t index, bool audits_success, std::function<void(result<void>)> answer) const {
  if (index == needed_.size()) return answer({});
  entities_.confirm(who_, needed_[index].first, needed_[index].second,
                    [gate = *this, index, audits_success, answer = std::move(answer)](const result<void>& allowed) {
                      const auto& [what, entity] = gate.needed_[index];
                      if (!allowed || audits_success)
                        gate.entities_.audit(gate.who_, what, &entity, allowed ? nullptr : &allowed.error());
                      allowed ? gate.check_from(index + 1, audits_success, answer) : answer(allowed);
                    });
}

}  // namespace bv::edge
