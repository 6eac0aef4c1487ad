#include "protocols/edge/door/owners.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/schema/message.hpp"
#include "base/schema/wire_layout.hpp"

namespace bv::edge {
namespace {

struct named_owners {
  bool has_him = false;
  std::vector<entity_key> others;  ///< whose owners count too
};

result<named_owners> read_owners(const contract_book& contracts, const entity_key& entity, bytes_view state,
                                 const std::vector<std::string>& principals) {
  const auto* const contract = contracts.find(entity.type());
  if (!contract) return failure(unknown_type(entity.type()));
  named_owners found{contract->owned_by_id() && std::ranges::count(principals, entity.id()) > 0};
  BV_TRY(schema::read_message(state, [&](capnp::MessageReader& message) {
    for (const auto* field : contract->owner_fields()) {
      const auto said = schema::read_text(message.getRoot<capnp::AnyStruct>(), *field);
      if (field->owner)
        found.has_him = found.has_him || std::ranges::count(principals, said) > 0;
      else if (auto other = entity_key::make(entity.tenant(), field->owner_of, said))
        found.others.push_back(*std::move(other));
    }
  }));
  return found;
}

void look_at_others(runtime::gateway& entities, const contract_book& contracts, std::vector<entity_key> others,
                    const std::vector<std::string>& principals, std::function<void(result<bool>)> answer) {
  if (others.empty()) return answer(false);
  const auto next = others.back();
  others.pop_back();
  entities.view({.entity = next}, [=, &entities, &contracts](const result<runtime::entity_view>& seen) {
    const auto found =
        seen.and_then([&](const auto& it) { return read_owners(contracts, next, it.state, principals); });
    if (!found) return answer(failure(found.error()));
    found->has_him ? answer(true) : look_at_others(entities, contracts, others, principals, answer);
  });
}

}  // namespace

void belongs_to(runtime::gateway& entities, const contract_book& contracts, const entity_key& entity, bytes_view state,
                const std::vector<std::string>& principals, std::function<void(result<bool>)> answer) {
  auto found = read_owners(contracts, entity, state, principals);
  if (!found) return answer(failure(found.error()));
  if (found->has_him) return answer(true);
  look_at_others(entities, contracts, std::move(found->others), principals, std::move(answer));
}

void belongs_to(runtime::gateway& entities, const contract_book& contracts, const entity_key& entity, bytes_view state,
                const caller& who, const checks& with, std::function<void(result<bool>)> answer) {
  if (!with.joined_guests) return belongs_to(entities, contracts, entity, state, {who.principal()}, std::move(answer));
  // The guests are looked up last, so that the usual request costs no additional read.
  belongs_to(entities, contracts, entity, state, {who.principal()},
             [&entities, &contracts, &with, entity, state = bytes(state), who,
              answer = std::move(answer)](const result<bool>& owns) {
               if (!owns || *owns) return answer(owns);
               with.joined_guests(
                   who, [&entities, &contracts, entity, state, answer](const result<std::vector<std::string>>& guests) {
                     if (!guests) return answer(failure(guests.error()));
                     if (guests->empty()) return answer(false);
                     belongs_to(entities, contracts, entity, state, *guests, answer);
                   });
             });
}

result<std::string> named_owner(const schema::aggregate_contract& contract, bytes_view state) {
  std::string owner;
  const auto field = std::ranges::find_if(contract.owner_fields(), &schema::field::owner);
  if (field == contract.owner_fields().end()) return owner;
  BV_TRY(schema::read_message(state, [&](capnp::MessageReader& message) {
    owner = schema::read_text(message.getRoot<capnp::AnyStruct>(), **field);
  }));
  return owner;
}

}  // namespace bv::edge
