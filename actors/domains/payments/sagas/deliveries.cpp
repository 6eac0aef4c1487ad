#include "actors/domains/payments/sagas/deliveries.hpp"

#include "actors/domains/payments/contracts/account.hpp"

namespace bv::payments_sagas {
namespace {

namespace account = payments::account;

/// Events' places in the contract's union.
constexpr std::uint16_t sent = 1, refused = 3;

result<std::optional<entity_key>> receiver(const runtime::logged_event& event) {
  account::event happened;
  BV_TRY(account::contract::decode(event.payload, happened));
  const auto to = [&](const std::string& id) { return entity_key::trusted(event.entity.tenant(), "account", id); };
  if (const auto* fact = std::get_if<account::sent>(&happened)) return to(fact->to);
  if (const auto* fact = std::get_if<account::refused>(&happened)) return to(fact->from);
  return std::nullopt;
}

result<bytes> receive(std::span<const runtime::logged_event> events) {
  account::receive all{events.front().shard.value, {}};
  for (const auto& event : events) {
    account::event happened;
    BV_TRY(account::contract::decode(event.payload, happened));
    const std::string from(event.entity.id());
    if (const auto* fact = std::get_if<account::sent>(&happened))
      all.entries.push_back(
          {event.offset.value, fact->transfer_id, from, fact->amount.minor, fact->amount.currency, fact->memo, false});
    else if (const auto* fact = std::get_if<account::refused>(&happened))
      all.entries.push_back(
          {event.offset.value, fact->transfer_id, from, fact->amount.minor, fact->amount.currency, fact->reason, true});
  }
  return account::contract::encode(account::command(std::move(all)));
}

}  // namespace

sagas::delivery money_on_its_way() {
  return {.name = "money", .of = {{"account", {sent, refused}}}, .receiver = receiver, .command = receive};
}

}  // namespace bv::payments_sagas
