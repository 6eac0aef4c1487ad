// The half of the shard that runs when time passes: wake-ups, deadlines, passivation.
#include <algorithm>

#include "base/mutation.hpp"
#include "base/probes/probe.hpp"
#include "runtime/refusal.hpp"
#include "runtime/shards/shard.hpp"
#include "runtime/user_code.hpp"

namespace bv::runtime {

result<void> shard::start() {
  ++tenure_;
  loads_.under_way = 0;
  forgotten_told_ = around_.time.now();
  not_serving_.reset();
  pipeline_.resume();
  if (fenced_) return {};
  BV_TRY(load_horizon());
  around_.committed.on_led(id_, true);
  BV_TRY(wakes_.refill(around_.time.now()));
  check_revisions();
  around_.host.post([this] { wake_due(); });
  return {};
}

/// A shard with nothing in memory has nothing that could time out or leave it: it then rests.
void shard::keep_ticking() {
  if (ticking_ || live_.size() == 0) return;
  ticking_ = true;
  around_.host.post_after(tick_interval, [this] { tick(); });
}

void shard::tick() {
  ticking_ = false;
  const auto now = around_.time.now();
  time_out_withheld(now);
  passivate_idle(now);
  time_out_waiting_loads(now);
  start_loads();
  keep_ticking();
}

void shard::wake_due() {
  wake_scheduled_ = {};
  if (!serving()) return;
  const auto now = around_.time.now();
  if (wakes_.needs_refill(now))
    if (auto read = wakes_.refill(now); !read)
      around_.notes({note_level::error, "cannot read timers: " + describe(read.error())});
  for (std::size_t i = 0; i < wake_ups_per_turn_max; ++i) {
    const auto who = wakes_.pop_due(now);
    if (!who) break;
    if (auto* live = live_.find(*who)) {
      check_wake(*live);
    } else if (const auto* remote = remote_.of(*who); remote && remote_.pauses(*remote, now)) {
      wakes_.retry(now + remote_handlers::pause, *who);  // the disk is not read for a handler that is away
    } else if (type_of(*who)) {
      stash(*who, wake_check{});
    } else {
      around_.notes({note_level::warning, "a timer is due for a type that this node does not know", who->text()});
    }
  }
  schedule_wake();
}

void shard::schedule_wake() {
  const auto next = wakes_.next();
  if (wake_scheduled_ != timestamp{} && wake_scheduled_ <= next) return;
  wake_scheduled_ = next;
  const auto delay = std::max(next - around_.time.now(), duration::zero());
  around_.host.post_after(delay, [this, next] {
    if (wake_scheduled_ == next) wake_due();
  });
}

/// Every path either finds that the entity has no timer, or leaves something behind that leads here again.
void shard::check_wake(entity& who) {
  if (who.waking) return;
  const auto now = around_.time.now();
  const auto wanted = wanted_wake(who);
  if (!wanted) {
    note_failure(who.key, "the timer", wanted.error());
    return wake_after_failure(who.key, wanted.error());
  }
  const auto wish = *wanted;
  const bool due = wish != timestamp{} && wish <= now;
  if (due && now < who.brake.paused_until()) return wakes_.retry(who.brake.paused_until(), who.key);
  if (who.uncommitted > 0) {
    if (mutated("busy-entity-not-woken")) return;
    // A due timer waits for the records before it, but not for later ones: a busy entity always has some.
    if (who.wake_waits_for.value == 0) who.wake_waits_for = who.last;
    const bool waited = pipeline_.committed(who.wake_waits_for) || who.brake.in_burst() || remote_.of(who.key);
    if (!due || !waited) return wakes_.retry(now + wake_retry, who.key);
  }
  who.wake_waits_for = {};
  if (due) return fire_timer(who, now);
  who.brake = {};
  wakes_.reset_backoff(who.key);
  if (wish != timestamp{} && !mutated("early-wake-up-forgotten")) wakes_.arm(wish, who.key);
  if (who.type->active(*who.state)) return;
  if (wish != who.wake_registered && (who.wake_registered <= now || wish == timestamp{})) move_wake(who, wish);
}

void shard::fire_timer(entity& who, timestamp now) {
  // The commands that wait for a remote handler may change the timer.
  if (const auto line = lines_.find(who.key); line != lines_.end()) return line->second.waiting.push_back(wake_check{});
  auto encoded = run_user_code([&] { return "wake_up of " + who.key.text(); },
                               [&]() -> result<bytes> { return who.type->wake_command(*who.state); });
  if (!encoded) {
    note_failure(who.key, "the timer", encoded.error());
    return wake_after_failure(who.key, encoded.error());
  }
  admitted_command command{
      .request = {.entity = who.key,
                  .command = *std::move(encoded),
                  .command_id = {},
                  .from = {.source = origin::timer},
                  .deadline = now + around_.bounds.default_deadline,
                  .expected_version = {}},
      .answer = [this, key = who.key, now](const result<receipt>& answer) { on_timer_answered(key, now, answer); },
      .admitted = now};
  who.waking = true;
  around_.measured.in_flight.add(1);
  if (const auto* remote = remote_.of(who.key); remote && !admit_remote(*remote, command)) return;
  around_.measured.wake_ups.add();
  execute(who, std::move(command));
}

void shard::on_timer_answered(const entity_key& key, timestamp fired_at, const result<receipt>& answer) {
  auto* const who = live_.find(key);
  if (who) who->waking = false;
  if (!serving()) return;
  if (!answer && !is_refusal(answer.error().kind)) return wake_after_failure(key, answer.error());
  wakes_.reset_backoff(key);
  const auto now = around_.time.now();
  const auto next = who ? wanted_wake(*who).value_or(fired_at) : fired_at;
  const auto report = [&](note_level level, const std::string& what, duration pause) {
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(pause).count();
    limited_notes_.write({level, what + "; it fires again in " + std::to_string(seconds) + " s", key.text()}, now);
  };
  const bool still_due = next != timestamp{} && next <= fired_at;
  if (answer && !answer->events.empty()) {
    if (who && who->brake.on_fired(fired_at, next, now))
      report(note_level::warning,
             "the timer is still due after " + std::to_string(timer_brake::burst_size) + " firings in a row",
             who->brake.paused_until() - now);
    if (still_due && mutated("same-instant-timer-lost")) return;
  } else if (still_due) {
    const auto pause = remote_.of(key) ? vain_remote_wake_retry : refused_wake_retry;
    if (answer)
      report(note_level::warning, "the timer command produced no event, so the timer is still due", pause);
    else
      report(note_level::error, "the timer command was rejected: " + describe(answer.error()), pause);
    return wake_again(key, pause);
  }
  // A registration that is still in the future was armed by its commit.
  if (next != timestamp{} && (!who || who->wake_registered <= now)) wake_again(key, duration::zero());
}

void shard::wake_again(const entity_key& who, duration after) {
  if (!serving()) return;  // the next leader finds the timer in the log
  wakes_.retry(around_.time.now() + after, who);
  schedule_wake();
}

/// An outage ends for all entities at once and is polled. A fault of this entity is retried less and less often.
void shard::wake_after_failure(const entity_key& who, const error& why) {
  const duration hint = std::chrono::milliseconds{why.retry_after_ms};
  wake_again(who, why.kind == error_kind::internal ? wakes_.back_off(who) : std::max(hint, wake_schedule::backoff_min));
}

/// Corrects the timers index where a lazily kept registration has come too early. Not journaled: if
/// it is lost the same needless wake-up comes again.
void shard::move_wake(entity& who, timestamp wake) {
  storage::entity_update update{.entity = who.key,
                                .version = who.version,
                                .index = who.last,
                                .wake_before = who.wake_registered,
                                .wake_after = wake,
                                .taken = {}};
  who.wake_registered = wake;
  std::vector<storage::entity_update> updates;
  updates.push_back(std::move(update));
  around_.store.derived->apply(id_, pipeline_.committed_index(), std::move(updates));
}

void shard::passivate_idle(timestamp now) {
  const auto too_many = [&] {
    return live_.exceeds_share() ||
           (live_.size() > around_.bounds.live_entities_per_shard_max && !mutated("live-entities-unbounded"));
  };
  auto next = live_.by_use().begin();
  // Looks past a few entities that must stay. In a full shard they move to the back, so the next call gets further.
  std::size_t kept = 0;
  const auto kept_max = std::min<std::size_t>(64, live_.size());
  while (next != live_.by_use().end() && kept < kept_max) {
    entity& candidate = **next++;
    if (!too_many() && now - candidate.used_at < around_.bounds.idle_before_passivation) break;
    const bool active = candidate.type->active(*candidate.state) && !mutated("running-saga-passivated");
    if (candidate.uncommitted > 0 || active || lines_.contains(candidate.key)) {
      ++kept;
      if (too_many()) live_.used(candidate, now);
    } else {
      passivate(candidate);
    }
  }
  report_live_entities();
}

void shard::passivate(entity& gone) {
  if (gone.events_since_snapshot >= around_.bounds.events_before_passivation_snapshot && !fenced_) {
    storage::entity_update update{
        .entity = gone.key,
        .version = gone.version,
        .index = gone.last,
        .wake_before = gone.wake_registered,
        .wake_after = gone.wake_registered,
        .taken = storage::snapshot{.version = gone.version, .index = gone.last, .data = encode_snapshot(gone)}};
    if (mutated("snapshot-off-by-one")) --update.taken->version;
    if (mutated("passivation-drops-timer")) update.wake_after = {};
    std::vector<storage::entity_update> updates;
    updates.push_back(std::move(update));
    around_.store.derived->apply(id_, pipeline_.committed_index(), std::move(updates));
    around_.measured.snapshots_taken.add();
  }
  forgotten_told_ = std::max(forgotten_told_, gone.remembered.last_told());
  live_.extract(gone);
  around_.measured.entities_passivated.add();
  reach_probe("passivated", {id_.value});
}

}  // namespace bv::runtime
