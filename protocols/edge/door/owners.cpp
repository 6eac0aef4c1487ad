#include "protocols/edge/door/owners.hpp"

#include <utility>
#include <vector>

#include "protocols/schema/message.hpp"
#include "protocols/schema/wire_layout.hpp"

namespace bv::edge {
namespace {

struct named_owners {
  bool has_him = false;
  std::vector<entity_key> others;  ///< whose owners count too
};

result<named_owners> read_owners(const contract_book& contracts, const entity_key& entity, bytes_view state,
                                 std::string_view principal) {
  const auto* const contract = contracts.find(entity.type());
  if (!contract) return failure(unknown_type(entity.type()));
  named_owners found{contract->owned_by_id() && entity.id() == principal};
  BV_TRY(schema::read_message(state, [&](capnp::MessageReader& message) {
    for (const auto* field : contract->owner_fields()) {
      const auto said = schema::read_text(message.getRoot<capnp::AnyStruct>(), *field);
      if (field->owner)
        found.has_him = found.has_him || said == principal;
      else if (auto other = entity_key::make(entity.tenant(), field->owner_of, said))
        found.others.push_back(*std::move(other));
    }
  }));
  return found;
}

void look_at_others(runtime::gateway& entities, const contract_book& contracts, std::vector<entity_key> others,
                    const std::string& principal, std::function<void(result<bool>)> answer) {
  if (others.empty()) return answer(false);
  const auto next = others.back();
  others.pop_back();
  entities.view({.entity = next}, [=, &entities, &contracts](const result<runtime::entity_view>& seen) {
    const auto found = seen.and_then([&](const auto& it) { return read_owners(contracts, next, it.state, principal); });
    if (!found) return answer(failure(found.error()));
    found->has_him ? answer(true) : look_at_others(entities, contracts, others, principal, answer);
  });
}

}  // namespace

void belongs_to(runtime::gateway& entities, const contract_book& contracts, const entity_key& entity, bytes_view state,
                const std::string& principal, std::function<void(result<bool>)> answer) {
  auto found = read_owners(contracts, entity, state, principal);
  if (!found) return answer(failure(found.error()));
  if (found->has_him) return answer(true);
  look_at_others(entities, contracts, std::move(found->others), principal, std::move(answer));
}

}  // namespace bv::edge
