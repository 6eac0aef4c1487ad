#include "runtime/region/follow/follower.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "runtime/region/follow/source_choice.hpp"

namespace bv::runtime::region {
namespace {

std::vector<storage::shard_id> all_shards_of(const mirror& copy) {
  std::vector<storage::shard_id> shards(copy.positions().size());
  for (std::size_t i = 0; i < shards.size(); ++i) shards[i].value = static_cast<std::uint16_t>(i);
  return shards;
}

}  // namespace

follower::follower(mirror& copy, remote_log::host actor, settings chosen)
    : copy_(copy),
      host_(std::move(actor)),
      settings_(std::move(chosen)),
      reader_(copy, all_shards_of(copy), settings_.first_stream, host_,
              {.ended = [this](node_id source, const error& why) { on_ended(source, why); },
               .progressed = [this] { on_progress(); }}) {}

void follower::set_peers(std::vector<follow_peer> peers) {
  peers_ = std::move(peers);
  reconsider();
}

void follower::detach(bool detached) {
  if (std::exchange(detaching_, detached) == detached) return;
  detached_ = false;
  // Also a sibling's stream, which would keep bringing the primary's cuts.
  if (detached) reader_.close();
  reconsider();
}

void follower::tick() {
  reader_.tick();
  reconsider();
  host_.post(remote_log::reader::tick_interval, [this] { tick(); });
}

const follow_peer* follower::find_peer(node_id node) const {
  const auto found = std::ranges::find(peers_, node, &follow_peer::node);
  return found == peers_.end() ? nullptr : &*found;
}

void follower::reconsider() {
  if (reader_.accepted()) {
    problem_.reset();
    if (const auto* const current = find_peer(reader_.source()); current && current->is_primary) {
      verified_ = true;
      verified_restore_ = std::max(verified_restore_, current->restore_epoch);
      divergence_.reset();
    }
  }
  if (detaching_ && !reader_.committing()) detached_ = true;
  observe_mirror();

  std::erase_if(avoided_until_, [now = host_.now()](const auto& entry) { return entry.second <= now; });
  auto usable = peers_;
  std::erase_if(usable, [this](const follow_peer& candidate) {
    const bool has_other_history =
        !candidate.is_primary && (candidate.state == follow_state::diverged) != divergence_.has_value();
    return reader_.fault() || avoided_until_.contains(candidate.node) || has_other_history;
  });
  const bool has_new_restore =
      std::ranges::any_of(usable, [this](const follow_peer& other) { return other.restore_epoch > verified_restore_; });
  const auto* const chosen = choose_source({.name = settings_.name,
                                            .closed = closed_,
                                            .source = reader_.source(),
                                            .detached = detaching_,
                                            .verified = verified_ && !has_new_restore},
                                           usable);
  BV_ASSERT(!chosen || !chosen->is_primary || !detaching_, "a detached node reads from the primary");
  BV_ASSERT(!chosen || !reader_.fault(), "a mirror that has failed has a source");
  BV_ASSERT(detaching_ || !detached_, "a node is detached without a request");
  if (!chosen)
    reader_.close();
  else if (chosen->node != reader_.source())
    reader_.open(chosen->node);
  copy_.set_connected(chosen && reader_.accepted() && (chosen->is_primary || chosen->reaches_primary));
  settings_.changed();
}

void follower::on_ended(node_id source, const error& why) {
  const auto* const ended = find_peer(source);
  const bool differs = why.code == remote_log::history_differs;
  avoided_until_[source] = host_.now() + (differs ? diverged_retry_delay : retry_delay);
  // Either of two siblings may have the wrong history, so only the primary decides.
  const bool diverged = differs && ended && ended->is_primary;
  if (ended && (!problem_ || problem_->code != why.code))
    settings_.notes({diverged ? note_level::error : note_level::warning,
                     "stopped reading the log of " + ended->name + ": " + describe(why)});
  problem_ = why;
  if (differs) verified_ = false;
  if (diverged) divergence_ = why;
  reconsider();
}

void follower::on_progress() {
  if (reader_.fault()) problem_ = reader_.fault();
  reconsider();
  settings_.applied();
}

void follower::observe_mirror() {
  const auto reduced = copy_.reduced_batches();
  // A node that starts empty has missed nothing.
  if (std::exchange(reduced_batches_, reduced) != reduced && closed_ != timestamp{}) {
    behind_retention_ = true;
    reseed_end_ = copy_.positions();
  }
  const auto applied = copy_.applied();
  if (!applied.causal || applied.time == closed_) return;
  const auto before = std::exchange(closed_, applied.time);
  if (!behind_retention_) return;
  // The reduced batches may be after this cut.
  const bool is_complete =
      std::ranges::equal(applied.last, reseed_end_, std::greater_equal{}, {}, &log_position::index);
  if (!is_complete) return;
  behind_retention_ = false;
  last_reseed_ = {before, closed_};
}

follow_state follower::state() const {
  if (reader_.fault()) return follow_state::failed;
  if (divergence_) return follow_state::diverged;
  if (reader_.source().value == 0) return follow_state::no_source;
  if (behind_retention_) return follow_state::behind_retention;
  const auto as_of = reader_.as_of();
  return as_of && host_.now() - *as_of <= following_lag_max ? follow_state::following : follow_state::catching_up;
}

follow_status follower::status() const {
  const auto* const current = find_peer(reader_.source());
  const bool can_read = !detaching_ && !divergence_ && !reader_.fault() && !reader_.stalled();
  return {.state = state(),
          .source = current ? current->name : std::string(),
          .reaches_primary = can_read && choose_primary(peers_, {}) != nullptr,
          .detached = detached_,
          .closed = closed_,
          .problem = divergence_ ? divergence_ : problem_,
          .last_reseed = last_reseed_};
}

}  // namespace bv::runtime::region
