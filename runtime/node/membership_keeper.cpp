#include "runtime/node/membership_keeper.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/entities/entity.hpp"
#include "runtime/node/router.hpp"
#include "runtime/stored_data/allow_compaction.hpp"

namespace bv::runtime {

membership_keeper::membership_keeper(caf::actor_config& config, environment around)
    : mailed_actor(config),
      around_(std::move(around)),
      key_(members::key()),
      shard_(shard_of(key_, around_.log.shard_count())),
      type_(members::make_type()) {}

caf::behavior membership_keeper::make_behavior() {
  const std::array wanted{event_interest{std::string(key_.type())}};
  waker_.emplace(around_.log, caf::actor_cast<caf::actor>(this), wanted, duration::zero(), [this] { read_log(); });
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), between_ticks, membership_tick{});
  return {[](const run_action& mail) { mail.action(); },
          [this](const peer_link& link) {
            if (link.up && around_.kept.now()->state.partial) send_members(link.peer, false);
          },
          [this](const peer_frame& mail) { on_members(mail.from, std::get<frames::known_members>(mail.content)); },
          [this](const membership_tick&) {
            tick();
            caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), between_ticks, membership_tick{});
          }};
}

/// The waker also comes for what is of no interest, so this looks first whether there is anything new.
void membership_keeper::read_log() {
  if (!around_.log.holds(shard_)) return;
  const auto row = around_.store.derived->find(shard_, key_);
  if (row && (!*row || (*row)->version <= around_.kept.now()->version)) return;
  const auto found = row ? recover_entity(around_.store, shard_, key_, *type_, around_.bounds) : failure(row.error());
  members::state now;
  const auto encoded = found ? type_->encode(*found->state) : bytes();
  const auto read = found ? members::contract::decode(encoded, now) : failure(found.error());
  if (!around_.log.holds(shard_)) return;
  read_failed_ = !read;
  if (!read)
    return around_.notes(
        {note_level::error, "the cluster's membership can't be read from the log: " + describe(read.error())});
  const bool is_partial = now.partial || around_.kept.now()->state.partial;
  accept(found->version, encoded, std::move(now));
  if (!is_partial) return;
  for (const auto& peer : around_.links.reached())
    if (peer.cluster != 0) send_members(peer.node, true);
}

void membership_keeper::tick() {
  around_.links.tick();
  compare_members();
  if (std::exchange(read_failed_, false)) read_log();
  if (around_.links.features().speaks(feature::log_ranges) && !std::exchange(compacts_, true))
    allow_compaction(around_.store, around_.log.shard_count());
  if (!around_.log.led_here(shard_)) return silent_for_.clear();
  if (around_.kept.now()->version == 0) return found();
  look_around();
}

void membership_keeper::found() {
  const auto& charter = around_.kept.founded();
  members::found wish{.cluster = charter.cluster,
                      .shards = charter.shards,
                      .replicas = charter.replicas,
                      .founders = {},
                      .history = charter.history > 0,
                      .partial = around_.founds_partial};
  auto connected = around_.links.reached();
  connected.push_back(around_.links.self());
  for (const auto& one : charter.founders) {
    // look_around() records the level of a founder that connects later.
    const auto hello = std::ranges::find(connected, node_id{one.node}, &node_hello::node);
    const bool is_known = hello != connected.end() && !mutated("founders-at-oldest-level");
    if (!is_known && wish.partial && ++founding_ticks_ * between_ticks < founders_awaited_for) return;
    wish.founders.push_back({one.node, one.name, one.address, is_known ? hello->feature_level : oldest_feature_level});
    wish.zones.push_back(is_known ? hello->zone : std::string());
  }
  ask(wish);
}

void membership_keeper::look_around() {
  const auto known = around_.kept.now();
  auto there = around_.links.reached();
  there.push_back(around_.links.self());
  for (const auto& one : known->state.nodes) {
    const auto hello = std::ranges::find(there, node_id{one.id}, &node_hello::node);
    if (hello == there.end()) {
      elsewhere_for_.erase(one.id);
      const auto silent = ++silent_for_[one.id] * between_ticks;
      if (around_.lost_after > duration::zero() && silent >= around_.lost_after &&
          one.standing == members::standing::active && members::can_lose_node(known->state))
        ask(members::lose{one.id});
      continue;
    }
    silent_for_.erase(one.id);
    const auto address = address_of(one, hello->address);
    const bool zone_differs = hello->zone != one.zone && members::knows_zones(known->state);
    if (one.standing == members::standing::lost || hello->feature_level != one.feature_level ||
        address != one.address || zone_differs)
      ask(members::regain{one.id, hello->feature_level, address, hello->zone});
  }
}

std::string membership_keeper::address_of(const members::node& one, const std::string& said) {
  if (said != one.address) return ++elsewhere_for_[one.id] * between_ticks >= moved_after ? said : one.address;
  elsewhere_for_.erase(one.id);
  return said;
}

/// One at a time; what is still true is asked for again.
void membership_keeper::ask(const members::command& what) {
  if (std::exchange(asking_, true)) return;
  around_.entities.ask({.entity = key_,
                        .command = members::contract::encode(what),
                        .command_id = {},
                        .from = {.source = origin::node},
                        .deadline = {},
                        .expected_version = {}},
                       [to = caf::actor_cast<caf::weak_actor_ptr>(this), this](const result<receipt>&) {
                         if (const auto there = caf::actor_cast<caf::actor>(to))
                           caf::anon_send(there, run_action{[this] { asking_ = false; }});
                       });
}

}  // namespace bv::runtime
