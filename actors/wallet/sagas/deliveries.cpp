#include "actors/wallet/sagas/deliveries.hpp"

#include "actors/wallet/contracts/account.hpp"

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

result<std::optional<sagas::event_position>> last_received(bytes_view payload) {
  account::event event;
  BV_TRY(account::contract::decode(payload, event));
  if (const auto* fact = std::get_if<account::received>(&event); fact && !fact->entries.empty())
    return sagas::event_position{storage::shard_id{fact->shard}, storage::event_offset{fact->entries.back().offset}};
  if (const auto* fact = std::get_if<account::refused>(&event))
    return sagas::event_position{storage::shard_id{fact->shard}, storage::event_offset{fact->offset}};
  return std::nullopt;
}

}  // namespace

sagas::delivery money_on_its_way() {
  return {.name = "money",
          .of = {{"account", {sent, refused}}},
          .receiver = receiver,
          .command = receive,
          .receiver_type = "account",
          .last_delivered = last_received};
}

}  // namespace bv::payments_sagas
