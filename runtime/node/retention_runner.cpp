#include "runtime/node/retention_runner.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "runtime/log/gathering.hpp"
#include "runtime/progress/dormant_cursors.hpp"
#include "runtime/read_models/projection_runner.hpp"
#include "runtime/replicas/shard_actor.hpp"
#include "runtime/shards/shard.hpp"
#include "storage/expiry.hpp"

namespace bv::runtime {

retention_runner::retention_runner(caf::actor_config& config, environment around)
    : mailed_actor(config), around_(std::move(around)), shard_count_(around_.shards.size()) {
  for (const auto& one : around_.handlers) followers_.push_back({one->name(), one->interests()});
  auto& options = around_.wanted;
  for (const auto& rule : options.rules) {
    options.rest = std::min(options.rest, rule.keep / 2);
    if (rule.size_bytes_max > 0 && rule.way_back)
      options.rest = std::min(options.rest, std::max(*rule.way_back / 2, between_looks));
  }
  options.rest = std::min(options.rest, std::max(around_.bounds.remember_for / 2, between_looks));
  const auto add_places = [this](task does, std::string_view name) {
    for (std::uint16_t shard = 0; shard < shard_count_; ++shard)
      places_.push_back({storage::shard_id{shard}, {std::string(name)}, true, {}, does});
  };
  add_places(task::keys, "idempotency keys");
  if (const auto rule = std::ranges::find(options.rules, storage::expiring_type, &retention_rule::type);
      rule != options.rules.end()) {
    run_rule_ = *rule;
    options.rules.erase(rule);
    add_places(task::run_horizon, run_rule_->type);
  }
  // Also without the rule: runs that have expired earlier may still have rows and records.
  if (around_.run_type)
    for (const auto does : {task::run_rows, task::run_records}) add_places(does, storage::expiring_type);
  for (std::uint16_t shard = 0; shard < around_.shards.size(); ++shard)
    for (const auto& rule : options.rules) places_.push_back({storage::shard_id{shard}, rule, !rule.built_in});
  if (around_.erasable.empty()) return;
  options.rest = std::min(options.rest, std::max(options.way_back / 2, between_looks));
  add_places(task::erasure, storage::erased_records);
}

caf::behavior retention_runner::make_behavior() {
  if (around_.calls) watch_departures();
  rest();
  return {[](const run_action& mail) { mail.action(); }};
}

void retention_runner::later(duration delay, std::function<void()> action) {
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), delay, run_action{std::move(action)});
}

void retention_runner::in_background(std::function<void()> work) {
  caf::anon_send(around_.background, background_work{caf::actor_cast<caf::actor>(this), std::move(work)});
}

void retention_runner::rest() {
  later(around_.wanted.rest, [this] { begin_round(); });
}

void retention_runner::begin_round() {
  at_ = 0;
  dropped_bytes_ = 0;
  if (around_.features && !around_.features->speaks(feature::retention)) return rest();
  if (around_.log.is_quarantined() || !around_.clock_allows_deletion()) return rest();
  if (!holders_current_ && !around_.holders.empty()) return await_holders();
  note_held_shards();
  check_steadiness();
}

void retention_runner::begin_holds() {
  // Built-in rules exist on every node. Where their types are not in use, a round is this one step.
  in_background([this] {
    if (const auto read = read_holds(); !read) {
      if (read.error().code != "projection_not_ready")
        around_.notes({note_level::warning, "retention is stalled: " + describe(read.error())});
      return caf::anon_send(caf::actor_cast<caf::actor>(this), run_action{[this] { rest(); }});
    }
    if (const auto read = read_run_limit(); !read)
      around_.notes({note_level::warning, "the expiry of saga runs is stalled: " + describe(read.error())});
    for (auto& one : places_) {
      const auto lock = around_.log.integrity().lock_files(one.shard);
      if (!is_held_[one.shard.value])
        one.has_entities = one.does == task::erasure;
      else if (!holds(one.shard))
        continue;
      else if (one.does == task::keys)
        one.has_entities = keys_are_due_;
      else if (!run_rule_ && (one.does == task::run_rows || one.does == task::run_records))
        one.has_entities =
            storage::read_horizon(*around_.store.derived, one.shard).value_or(storage::log_index{}).value > 0;
      else if (!one.has_entities)
        one.has_entities = !skip_unused_type(around_.store, one.shard, one.rule).value_or(false);
    }
    caf::anon_send(caf::actor_cast<caf::actor>(this), run_action{[this] { begin_places(); }});
  });
}

/// A node that is catching up may have old events of one shard, but not yet the entity in another that holds them.
void retention_runner::await_holders() {
  around_.entities.when_current({}, [this, weak = address()](const result<void>& current) {
    const auto self = caf::actor_cast<caf::actor>(weak);
    if (!self) return;
    caf::anon_send(self, run_action{[this, current] {
                     holders_current_ = current.has_value();
                     holders_current_ ? begin_round() : rest();
                   }});
  });
}

result<void> retention_runner::read_holds() {
  followers_.resize(around_.handlers.size());
  locate_subscriptions(followers_, *around_.store.log, *around_.subscribed_log);
  for (const auto& [rules, view] : around_.holders) {
    BV_ASSIGN(const auto holds, rules->holds(*view, around_.time.now()));
    for (const auto& hold : holds) {
      BV_ASSIGN(auto follower, follower_of(hold, around_.log));
      followers_.push_back(std::move(follower));
    }
  }
  return {};
}

/// A read model that follows an expiring type tolerates missing events, so one that hangs need not stop retention.
void retention_runner::begin_places() {
  if (std::ranges::none_of(places_, &place::has_entities)) return end_round();
  flush_read_models([this](bool /*flushed*/) { begin_place(); });
}

void retention_runner::flush_read_models(std::function<void(bool)> then) {
  const auto finish = [pending = std::make_shared<std::function<void(bool)>>(std::move(then))](bool flushed) {
    if (*pending) std::exchange(*pending, nullptr)(flushed);
  };
  later(flush_wait_max, [finish] { finish(false); });
  flush_projections(around_.read_models, [finish, weak = address()](const result<void>& outcome) {
    if (const auto self = caf::actor_cast<caf::actor>(weak))
      caf::anon_send(self, run_action{[finish, flushed = outcome.has_value()] { finish(flushed); }});
  });
}

void retention_runner::begin_place() {
  const auto is_skipped = [this](const place& one) {
    return !one.has_entities || (is_held_[one.shard.value] && !holds(one.shard));
  };
  while (at_ < places_.size() && is_skipped(places_[at_])) ++at_;
  if (at_ == places_.size()) return end_round();
  auto& current = places_[at_];
  erasure_.reset();
  if (!is_held_[current.shard.value]) return begin_remote_erasure();
  if (current.does != task::rule && current.does != task::erasure) return begin_expiry();
  if (current.does == task::erasure) {
    if (around_.features && !around_.features->speaks(feature::deletion)) return end_round();
    erasure_.emplace(erasure_pass::environment{around_.store, current.shard, around_.erasable, followers_},
                     around_.time.now(), around_.wanted.way_back);
    return go_on();
  }
  pass_.emplace(retention_pass::environment{around_.store, current.shard, current.rule, current.meter, followers_,
                                            around_.bounds.remember_for},
                around_.time.now(), around_.wanted);
  if (current.rule.size_bytes_max > 0) return measure();
  // The type's other rules follow: over its limit, no state stays the newest for as long as they would wait.
  const auto* const before = at_ > 0 ? &places_[at_ - 1] : nullptr;
  over_limit_ = over_limit_ && before && before->shard == current.shard && before->rule.type == current.rule.type;
  if (over_limit_) pass_->hurry();
  go_on();
}

void retention_runner::go_on() {
  if (!around_.log.led_here(places_[at_].shard)) return drop();
  step([this] { return erasure_ ? erasure_->look_for_states() : pass_->look_for_states(); },
       [this](const auto& seen) { on_states(seen); });
}

void retention_runner::next() {
  ++at_;
  begin_place();
}

/// What can't be read is looked at again in the next round; in a cluster it may be repaired by then.
void retention_runner::stumble(const error& why) {
  around_.notes({note_level::warning, "retention of '" + places_[at_].rule.type + "' is stalled in shard " +
                                          std::to_string(places_[at_].shard.value) + ": " + describe(why)});
  next();
}

void retention_runner::step(std::function<result<retention_step>()> work,
                            std::function<void(const retention_step&)> then) {
  in_background([this, work = std::move(work), then = std::move(then)] {
    const auto shard = places_[at_].shard;
    const auto lock = around_.log.integrity().lock_files(shard);
    const auto done = std::make_shared<const result<retention_step>>(holds(shard) ? work() : retention_step{});
    caf::anon_send(caf::actor_cast<caf::actor>(this), run_action{[this, shard, done, then] {
                     if (!holds(shard)) return next();
                     *done ? then(**done) : stumble(done->error());
                   }});
  });
}

void retention_runner::measure() {
  step([this] { return pass_->measure(); },
       [this](const auto& seen) {
         if (seen.more) return later(between_pages, [this] { measure(); });
         over_limit_ = seen.over_limit;
         if (over_limit_) pass_->hurry();
         go_on();
       });
}

void retention_runner::on_states(const retention_step& seen) {
  if (!seen.more) return drop();
  if (seen.without_state.empty()) return later(between_pages, [this] { go_on(); });
  const auto all = gather_writes(seen.without_state.size(), between_looks, [this] { go_on(); });
  const auto done = [all](result<void> one) { all->done(std::move(one)); };
  for (const auto& who : seen.without_state)
    send_to_shard(
        [who, done, earlier = erasure_ ? storage::log_index{} : pass_->newest_state(who),
         first = places_[at_].rule.before_state](shard& target) { target.record_state(who, done, first, earlier); });
}

void retention_runner::send_to_shard(std::function<void(shard&)> task_of_shard) {
  caf::anon_send(around_.shards[places_[at_].shard.value], shard_task{std::move(task_of_shard)});
}

std::shared_ptr<gathering> retention_runner::gather_writes(std::size_t count, duration delay,
                                                           std::function<void()> then) {
  const auto on_written = [this, delay, then = std::move(then)](const result<void>& written) {
    if (written) return later(delay, then);
    // Another node may lead by now, or the rule's command asks to be sent again later.
    const auto& why = written.error();
    const bool temporary =
        why.code == "not_leader" || why.code == "leadership_lost" || why.kind == error_kind::overloaded;
    temporary ? next() : stumble(why);
  };
  return std::make_shared<gathering>(
      count, [on_written, self = caf::actor_cast<caf::actor>(this)](const result<void>& written) {
        caf::anon_send(self, run_action{[on_written, written] { on_written(written); }});
      });
}

bool retention_runner::is_erasure_due() {
  if (next_erasure_ > around_.time.now() + around_.wanted.way_back + std::chrono::minutes{1})
    next_erasure_ = {};  // the clock was corrected
  return around_.time.now() >= next_erasure_;
}

void retention_runner::drop() {
  if (around_.log.is_quarantined() || (!is_erasure_due() && erasure_)) return next();
  step([this] { return erasure_ ? erasure_->drop() : pass_->drop(); },
       [this](const auto& done) {
         dropped_bytes_ += done.freed_bytes;
         if (done.freed_bytes > 0) around_.log.forget(places_[at_].shard, done.through);
         if (done.more) return later(between_pages, [this] { drop(); });
         if (erasure_ && erasure_->needs_scrub()) unscrubbed_.push_back(*std::move(erasure_));
         next();
       });
}

void retention_runner::end_round() {
  unclaimed_bytes_ += dropped_bytes_;
  if (dropped_bytes_ > 0)
    around_.notes(
        {note_level::info, "retention dropped " + std::to_string(dropped_bytes_) + " bytes of expired events"});
  if (!unscrubbed_.empty() || !remote_deletions_.empty()) return scrub();
  const auto now = around_.time.now();
  if (unclaimed_bytes_ == dropped_bytes_) unclaimed_since_ = now;
  if (unclaimed_bytes_ < unclaimed_bytes_max && now - unclaimed_since_ < unclaimed_time_max) return rest();
  unclaimed_bytes_ = 0;
  reclaim(0);
}

/// Read models must have removed their rows, and written the removals, first.
/// After a failure, a later round finds the same tombstones again.
void retention_runner::scrub() {
  const auto rewrite_files = [this] {
    auto done = around_.store.log->scrub().and_then([this] { return around_.store.derived->scrub(); });
    caf::anon_send(caf::actor_cast<caf::actor>(this), run_action{[this, done] { end_scrub(done); }});
  };
  const auto proceed = [this, rewrite_files](bool ready) {
    if (ready) return in_background(rewrite_files);
    unscrubbed_.clear();
    rest();
  };
  around_.entities.when_current({}, [this, proceed, weak = address()](const result<void>& current) {
    const auto self = caf::actor_cast<caf::actor>(weak);
    if (!self) return;
    caf::anon_send(self,
                   run_action{[this, proceed, current] { current ? flush_read_models(proceed) : proceed(false); }});
  });
}

void retention_runner::end_scrub(const result<void>& done) {
  const auto passes = std::exchange(unscrubbed_, {});
  if (!done || std::ranges::none_of(passes, &erasure_pass::is_full))
    next_erasure_ = around_.time.now() + around_.wanted.way_back;
  if (done) {
    for (const auto& pass : passes)
      if (holds(pass.shard())) pass.finish();
    finish_remote_deletions();
    unclaimed_bytes_ = 0;
    around_.notes({note_level::info, "deleted entities have been erased from the data directory"});
  } else {
    around_.notes({note_level::warning, "deleted entities have not been erased yet: " + describe(done.error())});
  }
  rest();
}

void retention_runner::reclaim(std::uint16_t shard) {
  while (shard < shard_count_ && !holds(storage::shard_id{shard})) ++shard;
  if (shard == shard_count_) return rest();
  in_background([this, shard] {
    const auto done = around_.store.log->reclaim(storage::shard_id{shard});
    if (!done)
      around_.notes(
          {note_level::warning, "the space of dropped events has not been reclaimed yet: " + describe(done.error())});
    caf::anon_send(caf::actor_cast<caf::actor>(this),
                   run_action{[this, shard] { reclaim(static_cast<std::uint16_t>(shard + 1)); }});
  });
}

}  // namespace bv::runtime
