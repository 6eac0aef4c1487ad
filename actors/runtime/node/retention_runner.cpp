#include "actors/runtime/node/retention_runner.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "actors/runtime/log/gathering.hpp"
#include "actors/runtime/replicas/shard_actor.hpp"

namespace bv::runtime {

retention_runner::retention_runner(caf::actor_config& config, environment around)
    : mailed_actor(config), around_(std::move(around)), shard_count_(around_.shards.size()) {
  for (const auto& one : around_.handlers) followers_.push_back({one->name(), one->interests()});
  for (const auto& rule : around_.wanted.rules) around_.wanted.rest = std::min(around_.wanted.rest, rule.keep / 2);
}

caf::behavior retention_runner::make_behavior() {
  rest();
  return {[](const run_action& mail) { mail.action(); }};
}

void retention_runner::later(duration delay, std::function<void()> action) {
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), delay, run_action{std::move(action)});
}

void retention_runner::in_background(std::function<void()> work) {
  caf::anon_send(around_.background, background_work{caf::actor_cast<caf::actor>(this), std::move(work)});
}

retention_pass::place retention_runner::place() const {
  const auto& rules = around_.wanted.rules;
  return {storage::shard_id{static_cast<std::uint16_t>(at_ / rules.size())}, rules[at_ % rules.size()]};
}

void retention_runner::rest() {
  later(around_.wanted.rest, [this] { begin_round(); });
}

void retention_runner::begin_round() {
  at_ = 0;
  dropped_bytes_ = 0;
  if (around_.features && !around_.features->speaks(feature::retention)) return rest();
  go_on();
}

void retention_runner::go_on() {
  if (at_ == shard_count_ * around_.wanted.rules.size()) return end_round();
  around_.log.led_here(place().shard) ? look_for_states() : drop();
}

void retention_runner::next() {
  ++at_;
  go_on();
}

/// What can't be read is looked at again in the next round; in a cluster it may be repaired by then.
void retention_runner::stumble(const error& why) {
  around_.notes({note_level::warning, "retention of '" + place().rule.type + "' is stalled in shard " +
                                          std::to_string(place().shard.value) + ": " + describe(why)});
  next();
}

void retention_runner::look_for_states() {
  in_background([this, at = place(), now = around_.time.now()] {
    auto seen = std::make_shared<outcome>(retention_pass(around_.store, at, now).look_for_states());
    caf::anon_send(caf::actor_cast<caf::actor>(this), run_action{[this, seen] { on_states(std::move(*seen)); }});
  });
}

void retention_runner::on_states(outcome seen) {
  if (!seen) return stumble(seen.error());
  if (!seen->more) return drop();
  if (seen->without_state.empty()) return later(between_pages, [this] { go_on(); });
  auto all = std::make_shared<gathering>(
      seen->without_state.size(), [this, self = caf::actor_cast<caf::actor>(this)](result<void> written) {
        caf::anon_send(self, run_action{[this, written] {
                         // Another node may lead by now, and goes on.
                         const bool moved = !written && (written.error().code == "not_leader" ||
                                                         written.error().code == "leadership_lost");
                         if (!written) return moved ? next() : stumble(written.error());
                         later(between_looks, [this] { go_on(); });
                       }});
      });
  const auto& shard = around_.shards[place().shard.value];
  for (auto& who : seen->without_state)
    caf::anon_send(shard, record_state{std::move(who), [all](result<void> one) { all->done(std::move(one)); }});
}

void retention_runner::drop() {
  in_background([this, at = place(), now = around_.time.now()] {
    auto done =
        std::make_shared<outcome>(retention_pass(around_.store, at, now).drop(followers_, around_.wanted.way_back));
    caf::anon_send(caf::actor_cast<caf::actor>(this), run_action{[this, done] { on_dropped(std::move(*done)); }});
  });
}

void retention_runner::on_dropped(outcome done) {
  if (!done) return stumble(done.error());
  dropped_bytes_ += done->freed_bytes;
  if (done->freed_bytes > 0) around_.log.forget(place().shard, done->through);
  if (!done->more) return next();
  later(between_pages, [this] { drop(); });
}

void retention_runner::end_round() {
  unclaimed_bytes_ += dropped_bytes_;
  if (dropped_bytes_ > 0)
    around_.notes(
        {note_level::info, "retention dropped " + std::to_string(dropped_bytes_) + " bytes of expired events"});
  if (unclaimed_bytes_ < unclaimed_bytes_max) return rest();
  unclaimed_bytes_ = 0;
  reclaim(0);
}

void retention_runner::reclaim(std::uint16_t shard) {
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
