#include "actors/wallet/sim/ledger_book.hpp"

#include <bitvelocity/simulation/checker.hpp>

#include "actors/wallet/contracts/intent.hpp"
#include "actors/wallet/contracts/movement.hpp"

namespace bv::sim {

namespace intent = payments::intent;

bool ledger_book::take(const observed_record& record) {
  if (record.entity.type() != "intent") return true;
  auto& account = top_ups_[entity_of(record)];
  return for_each_event<intent::contract>(record, [&](const intent::event& event) {
    const auto* asked = std::get_if<intent::asked>(&event);
    if (asked && asked->purpose == intent::purpose::top_up) account.minor = asked->amount.minor;
    if (std::holds_alternative<intent::settled>(event)) account.settled = true;
  });
}

std::int64_t ledger_book::money_kept() const {
  std::int64_t sum = 0;
  for (const auto& [_, one] : top_ups_) sum += one.settled ? one.minor : 0;
  return sum;
}

domain_book::money_asked ledger_book::money_of(const saga_facts& saga) const {
  payments_sagas::movement moved;
  if (saga.definition != "top-up" || !decode(saga.input, moved)) return {};
  return {moved.amount.minor, true};
}

}  // namespace bv::sim
