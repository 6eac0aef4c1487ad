#include "protocols/mqtt/domain/broker/log_follower.hpp"

#include <algorithm>

#include "protocols/mqtt/domain/rules/session_store.hpp"
#include "runtime/partial/deferred_reads.hpp"
#include "runtime/replicas/prompt_commit.hpp"
#include "runtime/shard_of.hpp"

namespace bv::mqtt {

log_follower::log_follower(const server_environment& env, entity_key entity, listener& to)
    : env_(env),
      entity_(std::move(entity)),
      shard_(runtime::shard_of(entity_, env.log.shard_count())),
      interests_{{std::string(broker_type)}},
      to_(to),
      callbacks_(env.post) {
  following_ = env.log.follow(
      [shard = shard_, wanted = runtime::event_kinds::of(interests_), scheduled = read_scheduled_,
       read = callbacks_.wrap([this] { read(); })](storage::shard_id grown, const runtime::event_kinds& kinds) {
        if (grown == shard && kinds.may_share(wanted) && !scheduled->exchange(true)) read();
      });
  load();
}

void log_follower::tick() {
  if (phase_ == phase::idle) load();
  if (is_deferred_) read();
}

void log_follower::load() {
  phase_ = phase::viewing;
  const auto on_view = [this, end_before = env_.log.end(shard_)](const result<runtime::entity_view>& view) {
    if (!view) return take_view(view, end_before);
    // The local log must have every event that the view includes.
    env_.entities.when_current({}, callbacks_.wrap([this, view, end_before](const result<void>& current) {
      take_view(current ? view : failure(current.error()), end_before);
    }));
  };
  env_.entities.view({.entity = entity_}, callbacks_.wrap(on_view));
}

void log_follower::take_view(const result<runtime::entity_view>& view, storage::event_offset end_before) {
  phase_ = phase::idle;
  if (!view) return;
  broker::state state;
  if (const auto decoded = broker::decode(view->state, state); !decoded) {
    phase_ = phase::failed;
    return to_.on_failure(decoded.error());
  }
  const bool has_queues = state.checkpoint.sequence < state.sequence && !state.sessions.empty();
  offset_ = has_queues ? storage::event_offset{state.checkpoint.offset} : end_before;
  version_ = view->version;
  phase_ = phase::replaying;
  to_.on_state(std::move(state));
  read();
}

void log_follower::read() {
  read_scheduled_->store(false);
  if (phase_ != phase::replaying && phase_ != phase::following) return;
  const auto more = read_page();
  is_deferred_ = runtime::is_deferred(more);
  if (is_deferred_) return;
  if (!more) {
    phase_ = phase::failed;
    return to_.on_failure(more.error());
  }
  if (!*more) return finish_replay();
  if (!read_scheduled_->exchange(true)) callbacks_.wrap([this] { read(); })();
}

/// Whether the log has more.
result<bool> log_follower::read_page() {
  constexpr std::size_t page_bytes = std::size_t{1} << 20U;
  BV_ASSIGN(const auto page, runtime::without_waiting([this] {
              return env_.log.read_kept(shard_, offset_, std::size_t{page_bytes}, interests_);
            }));
  const auto applied_kinds = applied_ordinals();
  for (const auto& logged : page.events) {
    if (logged.entity != entity_) {
      if (logged.entity.id() == broker_id && entity_.id() == broker_id && phase_ == phase::following &&
          logged.ordinal != ordinal_of<broker::timer_fired>() &&
          std::ranges::count(applied_kinds, logged.ordinal) > 0 &&
          logged.correlation != runtime::prompt_commit_correlation)
        to_.on_other_tenant(logged.entity.tenant());
      continue;
    }
    broker::event event;
    const bool is_applied = std::ranges::count(applied_kinds, logged.ordinal) > 0;
    if (is_applied) BV_TRY(broker::decode(logged.payload, event));
    if (logged.version <= version_) {
      if (is_applied) to_.on_earlier_event(*applied_in(event), logged.offset.value, logged.payload.size());
    } else {
      if (logged.version != ++version_)
        return failure(error_kind::unavailable, "offset_dropped", "retention dropped events before they were read");
      finish_replay();
      if (is_applied) to_.on_event(*applied_in(event), logged.offset.value, logged.payload.size());
    }
    offset_ = logged.offset;
  }
  offset_ = page.through;
  return !page.at_end;
}

void log_follower::finish_replay() {
  if (std::exchange(phase_, phase::following) == phase::replaying) to_.on_loaded(offset_.value);
}

}  // namespace bv::mqtt
