// Whether a node holds a shard or follows its feed, and when it removes its copy (ADR 0064).
//
//     held ── it is to be no voter, and is none ──→ fed ── the leader confirms that it is no member ──→ copy removed
//       ↑                                            │                                                      │
//       └── it is to be a voter, and its copy has all that the feed has shown ←─── the leader adds it ──────┘
//
// The placement that a node knows can be out of date, so only the leader's response allows the removal.
#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/partial/remote_views.hpp"
#include "runtime/replicas/shard_member.hpp"

namespace bv::runtime {
namespace {

/// A replica that hears no leader for this long while the shard moves may have been removed without learning of it.
constexpr std::uint64_t leaderless_copy_ms_max = 2'000;
constexpr std::uint64_t between_drop_questions_ms = 500;
constexpr std::uint64_t question_numbers = std::uint64_t{1} << 63U;

bool drops_early() { return mutated("copy-dropped-too-early"); }

}  // namespace

feed_subscriber::environment shard_member::feed_environment() {
  return {.send = [this](node_id to, frames::subscribe request) { place_.links.send(to, shard_, std::move(request)); },
          .replicas = [this] { return place_.links.replicas_of(shard_); },
          .is_reachable = [this](node_id peer) { return place_.links.hears(peer); },
          .filter = [this] { return place_.log.filter_of(shard_); },
          .end = [this] { return place_.log.end(shard_); },
          .end_stamp = [this] { return place_.log.end_stamp(shard_); },
          .apply = [this](frames::feed_part part) { apply_part(std::move(part)); }};
}

/// If a quorum has lost committed batches, this node's read models may have events that no replica has any more.
void shard_member::apply_part(frames::feed_part part) {
  if (part.differs) quarantine_feed();
  if (has_lost_feed_) return;
  if (part.index < applied().value && part.leader == feed_.source().value) {
    // A deposed leader may be behind. One that a quorum confirms after the question cannot be.
    length_question_ = {around_.host.random_below(question_numbers), applied()};
    place_.links.send(feed_.source(), shard_, frames::ask_end{length_question_->first});
  }
  place_.log.add_part(feed_epoch_, std::move(part));
}

void shard_member::quarantine_feed() {
  if (mutated("lost-feed-ignored") || std::exchange(has_lost_feed_, true)) return;
  const auto stored = place_.integrity.quarantine_feed(shard_);
  around_.notes({note_level::error, describe(stored ? place_.integrity.check().error() : stored.error())});
}

storage::log_index shard_member::applied() const {
  return is_fed() ? storage::log_index{holding_.applied} : replica_.taken_in();
}

void shard_member::note_placement(const members::state& cluster) {
  const auto& place = cluster.shards[shard_.value];
  is_partial_ = cluster.partial;
  is_settled_ = place.settled;
  is_wanted_here_ = !cluster.partial || std::ranges::count(place.voters, place_.self.value) > 0;
  has_substitute_ = std::ranges::count(place.substitutes, place_.self.value, &members::substitute::absent) > 0;
  update_holding();
}

bool shard_member::should_release() {
  const auto now_ms = around_.host.now_ms();
  if (replica_.raft_leader().value != 0 || is_settled_ || !is_partial_ || led_at_ms_ == 0) led_at_ms_ = now_ms;
  if (!is_partial_ || replica_.leads()) return false;
  if (replica_.joining() || now_ms >= led_at_ms_ + leaderless_copy_ms_max) return true;
  return !is_wanted_here_ && (is_settled_ || !replica_.votes() || drops_early());
}

bool shard_member::try_hold() {
  if (!is_fed()) return true;
  if (!place_.log.try_hold(shard_, replica_.taken_in())) return false;
  feed_.unsubscribe();
  holding_.source = led_at_ms_ = 0;
  drop_question_.reset();
  replica_.show_feed(std::nullopt);
  around_.notes({note_level::info, "shard " + std::to_string(shard_.value) + " is held by this node"});
  return true;
}

void shard_member::update_holding() {
  if (!replica_.has_begun() || stopping_ || place_.integrity.is_quarantined()) return;
  if (!is_fed() && should_release()) {
    place_.log.release(shard_);
    expect_ticks();
    feed_.tick(around_.host.now_ms(), false);
  }
  if (is_fed() && is_wanted_here_ && replica_.raft_leader().value != 0 && replica_.is_member() && try_hold())
    tell_leader();
  if (is_fed()) show_feed();
  place_.log.holdings().set_serves_reads(shard_, !is_fed() && replica_.level_once());
}

void shard_member::show_feed() {
  holding_.source = feed_.source().value;
  replica_.show_feed(shard_replica::feed_status{feed_.leader(), applied()});
  tell_leader();
  if (replica_.joining() && place_.log.has_position(shard_)) replica_.on_level();
}

void shard_member::help_newcomer() {
  if (std::exchange(asked_for_newcomer_, true)) return;
  level(newcomer_ms_max, [this](const result<storage::log_index>& there) {
    asked_for_newcomer_ = false;
    if (there) replica_.on_level();
  });
}

void shard_member::tick_feed() {
  const auto now_ms = around_.host.now_ms();
  if (is_fed() && replica_.has_begun()) feed_.tick(now_ms, level_.any() || elsewhere_.any());
  update_holding();
  place_.log.maintain(shard_, now_ms);  // also if the shard is held: earlier reads may have left responses
  if (!is_fed() || is_wanted_here_ || !replica_.has_copy() || stopping_ || place_.integrity.is_quarantined()) return;
  if (drops_early()) return replica_.drop_copy({});
  if (!is_settled_ || has_substitute_ || feed_.leader().value == 0 || now_ms < drop_question_at_ms_) return;
  drop_question_at_ms_ = now_ms + between_drop_questions_ms;
  drop_question_ = around_.host.random_below(question_numbers);
  place_.links.send(feed_.leader(), shard_, frames::ask_end{*drop_question_});
}

void shard_member::on_content(node_id from, frames::ask_end what) {
  // Who does not know yet that all of before is committed would name too little.
  if (!replica_.knows_end()) return;
  replica_.group().read_barrier([this, from, number = what.number](const result<storage::log_index>& sure) {
    if (!sure) return;
    tell_committed(from);
    const auto status = replica_.status();
    const bool is_excluded = status.raft.configuration_committed && !replication::member(status.members, from);
    // The index is not before that configuration.
    const auto index = is_excluded ? std::max(*sure, status.raft.configuration_index) : *sure;
    place_.links.send(from, shard_, frames::end{number, index.value, is_excluded});
  });
}

/// An append request since the question has cancelled it, because this node may have acknowledged that.
void shard_member::on_content(node_id, frames::end what) {
  if (length_question_ && length_question_->first == what.number && what.committed < length_question_->second.value)
    return quarantine_feed();
  if (drop_question_ != what.number) return on_end(what.number, storage::log_index{what.committed});
  drop_question_.reset();
  if (what.excluded && is_fed() && !is_wanted_here_ && !stopping_ && replica_.has_copy())
    replica_.drop_copy(storage::log_index{what.committed});
}

void shard_member::on_content(node_id from, frames::feed what) {
  if (stopping_ || !replica_.has_begun()) return;
  feed_epoch_ = what.epoch;
  // While the shard is held, the subscriber has no source, and only ends the sender's subscription.
  for (auto& part : what.parts) feed_.on_part(from, std::move(part), around_.host.now_ms());
  if (!is_fed()) return;
  update_holding();
  if (!feed_.is_steady()) expect_ticks();
  if (level_.any()) level_.go_on(around_.host.now_ms(), applied());
}

void shard_member::on_source_lost(node_id peer) {
  if (!is_fed() || !replica_.has_begun()) return;
  feed_.on_lost(peer, around_.host.now_ms());
  expect_ticks();
  show_feed();
}

void shard_member::view_elsewhere(admitted_view view) {
  view_at_replica(place_.calls, shard_, view.request.entity,
                  [&measured = around_.measured, answer = std::move(view.answer)](result<entity_view> seen) {
                    measured.in_flight.add(-1);
                    answer(std::move(seen));
                  });
}

}  // namespace bv::runtime
