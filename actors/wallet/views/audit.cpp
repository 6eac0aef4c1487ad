#include "actors/wallet/views/audit.hpp"

#include <bitvelocity/toolkit/contract.hpp>
#include <utility>

#include "actors/wallet/contracts/intent.hpp"

namespace bv::payments {

std::vector<runtime::event_interest> audited_events() { return {{"account"}, {"intent"}}; }

audit::audit(runtime::log_cursor end, std::string tenant)
    : end_(std::move(end)), tenant_(std::move(tenant)), later_(end_.offsets.size()) {}

result<void> audit::add(const runtime::logged_event& event) {
  if (event.entity.tenant() != tenant_) return {};
  if (event.shard.value >= later_.size())
    return failure(error_kind::internal, "malformed_message", "an event of a shard that the node does not have");
  if (event.entity.type() == intent::contract::reflection().name()) return enter_intent(event);
  later_[event.shard.value].push_back(event);
  BV_TRY(enter_due(event.shard.value));
  while (std::exchange(end_moved_, false))
    for (std::size_t shard = 0; shard < later_.size(); ++shard) BV_TRY(enter_due(shard));
  return {};
}

result<void> audit::enter_due(std::size_t shard) {
  auto& waiting = later_[shard];
  while (!waiting.empty() && waiting.front().offset <= end_.offsets[shard]) {
    const auto next = std::move(waiting.front());
    waiting.pop_front();
    BV_TRY(enter(next));
  }
  return {};
}

result<void> audit::enter(const runtime::logged_event& event) {
  account::event happened;
  BV_TRY(account::contract::decode(event.payload, happened));
  if (const auto* fact = std::get_if<account::received>(&happened))
    if (!fact->entries.empty()) need(fact->shard, fact->entries.back().offset);
  if (const auto* fact = std::get_if<account::refused>(&happened)) need(fact->shard, fact->offset);
  books_.add(std::string(event.entity.id()), event.version, happened);
  return {};
}

/// At once, also after the end: it moves no money, it explains some.
result<void> audit::enter_intent(const runtime::logged_event& event) {
  intent::event happened;
  BV_TRY(intent::contract::decode(event.payload, happened));
  const std::string id(event.entity.id());
  if (const auto* fact = std::get_if<intent::asked>(&happened); fact && fact->purpose == intent::purpose::top_up)
    books_.add_top_up(id, fact->to, fact->amount);
  if (const auto* fact = std::get_if<intent::withdrawal_recorded>(&happened); fact && fact->reclaimed.minor < 0)
    books_.add_top_up(fact->transfer_id, fact->wallet, {-fact->reclaimed.minor, fact->reclaimed.currency});
  if (std::holds_alternative<intent::refused>(happened)) books_.refuse_top_up(id);
  return {};
}

void audit::need(std::uint16_t shard, std::uint64_t offset) {
  // The books will miss what came from a shard that is not there.
  if (shard >= end_.offsets.size() || end_.offsets[shard] >= storage::event_offset{offset}) return;
  end_.offsets[shard] = storage::event_offset{offset};
  end_moved_ = true;
}

}  // namespace bv::payments
