#include "protocols/edge/members/stream_membership.hpp"

#include <algorithm>
#include <utility>

#include "runtime/shard_of.hpp"

namespace bv::edge {
namespace {

bool has_passed(const runtime::log_cursor& cursor, const entity_key& entity, storage::event_offset offset) {
  return !cursor.offsets.empty() && offset != runtime::membership_periods::open_end &&
         offset <= cursor.offsets[runtime::shard_of(entity, cursor.offsets.size()).value];
}

}  // namespace

stream_membership::stream_membership(std::string tenant, std::string principal,
                                     std::vector<const schema::aggregate_contract*> types)
    : tenant_(std::move(tenant)), principal_(std::move(principal)), types_(std::move(types)) {}

stream_membership::stream_membership(entity_key entity, std::string principal, storage::event_offset admitted_at)
    : tenant_(entity.tenant()),
      principal_(std::move(principal)),
      entity_(std::move(entity)),
      admitted_at_(admitted_at),
      end_(admitted_at) {}

void stream_membership::restore(const entity_key& entity, std::string_view principal,
                                runtime::membership_periods periods) {
  if (!restricts(entity)) return;
  if (!entity_ && !periods_.contains(entity) && has_passed(position, entity, periods.last_end())) return;
  (principal == runtime::any_principal ? for_anyone_ : periods_[entity]) = std::move(periods);
  find_end();
}

void stream_membership::record(const entity_key& entity, storage::event_offset offset,
                               std::span<const runtime::membership_change> changes) {
  if (has_passed(known, entity, offset)) return;
  for (const auto& change : changes) {
    const bool for_anyone = entity_ && change.principal == runtime::any_principal;
    if ((!for_anyone && change.principal != principal_) || entity.tenant() != tenant_ || !restricts(entity)) continue;
    if (for_anyone)
      for_anyone_.apply(offset, change.joins);
    else if (change.joins || periods_.contains(entity))
      periods_[entity].apply(offset, change.joins);
  }
  find_end();
}

/// Access continues while a period of either kind takes over from the one that ends.
void stream_membership::find_end() {
  if (!entity_) return;
  const auto& as_member = periods_[*entity_];
  for (auto next = admitted_at_;;) {
    end_ = next;
    next = std::max(as_member.lasts_until(end_), for_anyone_.lasts_until(end_));
    if (next == end_) return;
  }
}

bool stream_membership::is_own(const entity_key& entity) const {
  return entity.id() == principal_ && entity.tenant() == tenant_ && std::ranges::any_of(types_, [&](const auto* type) {
           return type->owned_by_id() && type->name() == entity.type();
         });
}

bool stream_membership::restricts(const entity_key& entity) const {
  if (entity_) return entity == *entity_;
  return std::ranges::count(types_, entity.type(), &schema::aggregate_contract::name) > 0 && !is_own(entity);
}

bool stream_membership::shows(const entity_key& entity, storage::event_offset offset) const {
  if (!restricts(entity)) return true;
  if (entity_) return offset <= end_;
  const auto found = periods_.find(entity);
  return found != periods_.end() && found->second.includes(offset);
}

storage::event_offset stream_membership::last_shown(const entity_key& entity) const {
  if (!restricts(entity)) return runtime::membership_periods::open_end;
  if (entity_) return end_;
  const auto found = periods_.find(entity);
  return found == periods_.end() ? storage::event_offset{} : found->second.last_end();
}

bool stream_membership::shows_after(const entity_key& entity, storage::event_offset offset) const {
  return shows_now(entity) || offset < last_shown(entity);
}

bool stream_membership::shows_now(const entity_key& entity) const {
  return last_shown(entity) == runtime::membership_periods::open_end;
}

bool stream_membership::is_member(const entity_key& entity, std::string_view principal) const {
  if (principal == runtime::any_principal) return for_anyone_.is_open();
  const auto found = periods_.find(entity);
  return found != periods_.end() && found->second.is_open();
}

std::vector<entity_key> stream_membership::entities() const {
  std::vector<entity_key> all;
  all.reserve(periods_.size() + 1);
  for (const auto& [entity, periods] : periods_) all.push_back(entity);
  for (const auto* type : types_)
    if (auto own = entity_key::make(tenant_, type->name(), principal_); own && type->owned_by_id())
      all.push_back(*std::move(own));
  return all;
}

}  // namespace bv::edge
