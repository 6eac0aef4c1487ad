// The places of a round of retention at which idempotency keys and finished saga runs expire.
#include <algorithm>
#include <utility>

#include "runtime/log/gathering.hpp"
#include "runtime/node/retention_runner.hpp"
#include "runtime/read_models/projection_runner.hpp"
#include "runtime/shards/shard.hpp"
#include "runtime/stored_data/key_expiry.hpp"

namespace bv::runtime {

/// After an outage, clients and the node itself repeat the commands that were in flight. So nothing expires until the
/// node has been current for a while: an hour, by default.
void retention_runner::check_steadiness() {
  const auto now = around_.time.now();
  const auto remember_for = around_.bounds.remember_for;
  const auto interval = remember_for / 24;
  if (now < checked_at_) next_key_expiry_ = {};  // the clock was corrected
  is_steady_ = keys_are_due_ = false;
  if (!run_rule_ && now < next_key_expiry_) return begin_holds();
  around_.entities.when_current({}, [this, now, remember_for, interval, weak = address()](const result<void>& current) {
    const auto self = caf::actor_cast<caf::actor>(weak);
    if (!self) return;
    caf::anon_send(self, run_action{[this, now, remember_for, interval, is_current = current.has_value()] {
                     const auto gap = now - std::exchange(checked_at_, now);
                     if (!is_current || gap < duration{} || gap > std::max(remember_for / 2, outage_min))
                       steady_since_.reset();
                     if (is_current && !steady_since_) steady_since_ = now;
                     is_steady_ = steady_since_ && now - *steady_since_ >= interval;
                     keys_are_due_ = is_steady_ && now >= next_key_expiry_;
                     if (now >= next_key_expiry_) next_key_expiry_ = now + interval;
                     gather_remote_lag();
                   }});
  });
}

/// A subscription repeats every event after its stored cursor, so runs age only up to the oldest of these events.
result<void> retention_runner::read_run_limit() {
  runs_expire_until_.reset();
  const auto is_led = [this](const place& one) { return around_.log.led_here(one.shard); };
  if (!run_rule_ || !is_steady_ || std::ranges::none_of(places_, is_led)) return {};
  if (around_.features && !around_.features->speaks(feature::run_expiry)) return {};
  const auto now = around_.time.now();
  auto lag = remote_lag_;
  searched_.resize(around_.handlers.size() * shard_count_);
  auto searched = searched_.begin();
  for (const auto& handler : around_.handlers)
    for (storage::shard_id shard{0}; shard.value < shard_count_; shard = shard.next(), ++searched) {
      if (!is_held_[shard.value]) continue;
      if (!holds(shard)) return {};
      BV_TRY(add_subscription_lag(lag, *around_.store.log, *around_.subscribed_log, *handler, shard, *searched));
    }
  const auto oldest = std::min(now, lag.oldest.value_or(now));
  if (oldest < now - std::max(run_rule_->keep, outage_min))
    around_.notes({note_level::warning, "finished saga runs are kept, because the subscription '" + lag.laggard +
                                            "' has not handled an event of " + to_rfc3339(oldest)});
  if (lag.is_known) runs_expire_until_ = oldest - run_rule_->keep;
  return {};
}

void retention_runner::begin_expiry() {
  auto& current = places_[at_];
  if (current.does == task::keys) {
    const auto moment = around_.time.now() - around_.bounds.remember_for;
    send_to_shard([moment](shard& target) { target.expire_keys_before(moment); });
    return expire_keys(moment);
  }
  expiry_.emplace(expiry_pass::environment{around_.store, current.shard, static_cast<std::uint16_t>(shard_count_),
                                           *around_.run_type, around_.bounds, followers_, current.horizons,
                                           [this](storage::shard_id shard) { return holds(shard); }},
                  around_.time.now(), around_.wanted.way_back);
  if (current.does == task::run_rows) return list_runs();
  if (current.does == task::run_records) return drop_runs();
  runs_expire_until_&& around_.log.led_here(current.shard) ? look_at_runs() : next();
}

void retention_runner::expire_keys(timestamp moment) {
  step([this, moment] { return expire_snapshot_keys(around_.store, places_[at_].shard, moment, around_.time.now()); },
       [this, moment](const retention_step& done) {
         done.more ? later(between_pages, [this, moment] { expire_keys(moment); }) : next();
       });
}

void retention_runner::look_at_runs() {
  step([this] { return expiry_->look(*runs_expire_until_); },
       [this](const retention_step& seen) {
         if (!seen.more) return next();
         if (const auto needed = expiry_->take_needed_runs(); !needed.empty()) return fetch_runs(needed);
         const auto again = [this] { look_at_runs(); };
         if (!seen.without_state.empty()) {
           const auto all = gather_writes(seen.without_state.size(), between_looks, again);
           return send_to_shard([all, runs = seen.without_state](shard& target) {
             for (const auto& run : runs)
               target.keep_alive(run, [all](result<void> one) { all->done(std::move(one)); });
           });
         }
         if (seen.through.value == 0) return later(between_pages, again);
         send_to_shard([all = gather_writes(1, between_pages, again), horizon = seen.through](shard& target) {
           all->done(target.expire_through(horizon));
         });
       });
}

void retention_runner::fetch_runs(const std::set<entity_key>& runs) {
  const auto all = std::make_shared<gathering>(
      runs.size(), [this](const result<void>& fetched) { fetched ? look_at_runs() : stumble(fetched.error()); });
  for (const auto& run : runs)
    around_.entities.view({.entity = run}, [this, all, run, weak = address()](const result<entity_view>& view) {
      if (const auto self = caf::actor_cast<caf::actor>(weak))
        caf::anon_send(self, run_action{[this, all, run, view] {
                         if (view) expiry_->add_remote_state(run, view->state);
                         all->done(view.map([](const entity_view&) {}));
                       }});
    });
}

void retention_runner::list_runs() {
  step([this] { return expiry_->list(); },
       [this](const retention_step& seen) {
         if (!seen.more) return next();
         remove_run_rows([this] {
           if (holds(places_[at_].shard)) expiry_->end_listing();
           later(between_pages, [this] { list_runs(); });
         });
       });
}

/// Rows are removed again before the records, because a crash or a rebuild may have brought them back, and once more
/// afterwards, for a rebuild that has just read them.
void retention_runner::drop_runs() {
  if (around_.log.is_quarantined()) return next();
  const auto drop_page = [this]() -> result<retention_step> {
    if (has_unflushed_removals_) BV_TRY(around_.store.derived->flush());
    has_unflushed_removals_ = false;
    return expiry_->drop();
  };
  const auto on_dropped = [this](const retention_step& done) {
    dropped_bytes_ += done.freed_bytes;
    if (done.freed_bytes > 0) around_.log.forget(places_[at_].shard, done.through);
    remove_run_rows([this] { later(between_pages, [this] { drop_runs(); }); });
  };
  step([this] { return expiry_->collect(); },
       [this, drop_page, on_dropped](const retention_step& seen) {
         if (!seen.more) return next();
         remove_run_rows([this, drop_page, on_dropped] { step(drop_page, on_dropped); });
       });
}

void retention_runner::remove_run_rows(std::function<void()> then) {
  const auto runs = expiry_->runs();
  const auto& read_models = around_.run_read_models;
  if (runs.empty() || read_models.empty()) return then();
  const auto finish = [this,
                       pending = std::make_shared<std::function<void()>>(std::move(then))](const result<void>& done) {
    if (const auto action = std::exchange(*pending, nullptr)) done ? action() : stumble(done.error());
  };
  later(flush_wait_max, [finish] {
    finish(failure(error_kind::timeout, "read_models_behind", "a read model has not removed its rows in time"));
  });
  const auto all = std::make_shared<gathering>(read_models.size(), finish);
  const auto on_removed = [this, all, weak = address()](const result<bool>& changed) {
    if (const auto self = caf::actor_cast<caf::actor>(weak))
      caf::anon_send(self, run_action{[this, all, changed] {
                       if (changed.value_or(true)) has_unflushed_removals_ = true;
                       all->done(changed.map([](bool) {}));
                     }});
  };
  for (const auto& runner : read_models) caf::anon_send(runner, forget_runs{runs, on_removed});
}

}  // namespace bv::runtime
