#include "actors/runtime/replicas/shard_links.hpp"

#include <algorithm>
#include <caf/send.hpp>
#include <string>
#include <utility>

#include "base/mutation.hpp"

namespace bv::runtime {

shard_links::shard_links(node_hello self, membership& all, interconnect& net, const clock& time,
                         const note_handler& notes)
    : membership_(all),
      features_(self.feature_level),
      net_(net),
      time_(time),
      notes_(notes),
      collector_(std::make_shared<heartbeat_collector>(net, time)),
      self_(std::move(self)) {
  self_.members_version = membership_.now()->version;
}

void shard_links::connect(std::vector<caf::actor> shards) {
  shards_ = std::move(shards);
  heard_leader_ = std::make_unique<std::atomic<bool>[]>(shards_.size());
}

result<void> shard_links::start(std::vector<std::string> seeds) {
  seeds_ = std::move(seeds);
  BV_TRY(net_.start(self(), *this));
  membership_.follow([this](const membership::view_ptr& now) { on_members(now); });
  return {};
}

bool shard_links::send(node_id to, storage::shard_id shard, frames::content what) {
  const auto stamp = stamps_ ? stamps_->latest() : timestamp{};
  return net_.send(to, frames::encode(frames::frame{shard.value, std::move(what), stamp.ns}));
}

void shard_links::spread(bytes_view news) {
  const auto frame = frames::encode(frames::frame{0, frames::gossip{bytes(news)}});
  for (const auto& one : reached())
    if (one.cluster != 0 && one.feature_level >= level_of(feature::access)) net_.send(one.node, frame);
}

// --- Who is spoken with ------------------------------------------------------------------------------------------

result<void> shard_links::admit(const node_hello& other) {
  const auto known = membership_.now();
  // Whoever belongs to none yet may ask to be let in; for the answer this end dials too.
  if (other.cluster == 0) {
    dial_too(other);
    return {};
  }
  if (other.cluster != membership_.founded().cluster)
    return failure(error_kind::forbidden, "another_cluster",
                   "node " + other.name + " belongs to another cluster than node " + self().name);
  BV_TRY(features_.admit(other));
  if (const auto* const member = members::find(known->state, other.node.value)) {
    if (member->name != other.name)
      return failure(error_kind::forbidden, "name_changed",
                     "the cluster knows node " + other.name + " as " + member->name +
                         ": the node name of a data directory cannot change");
    BV_TRY(admit_one_process(other, *member));
    // It has moved. The members learn a new address from whoever reaches it there.
    member->address != other.address ? dial_too(other) : dial_nowhere_else(other.node);
    return {};
  }
  if (other.members_version > known->version) {
    dial_too(other);
    return {};
  }
  return failure(
      error_kind::forbidden, "not_a_member",
      "node " + other.name + " is not a cluster member, according to node " + self().name + "'s membership list");
}

/// Whoever knows less of the membership than this node lets it in. So
/// who knows that it is a member, and is refused as none, was removed.
void shard_links::on_refused(const error& why) {
  const bool for_ever = why.code == "data_folder_copied" || why.code == "name_changed";
  if (for_ever && on_expelled_ && !ends_.exchange(true)) on_expelled_(why);
  const std::lock_guard lock(mutex_);
  if (why.code == "not_a_member" && was_member_) expelled_ = true;
}

bool shard_links::expelled() const {
  const std::lock_guard lock(mutex_);
  return expelled_;
}

/// A data folder that was copied makes two processes one node, and one of them has to go. Who listens where
/// the members know the node is the one; else who is reached already. The other is told so, and, once it is
/// certain that both live, that it is a copy: until then it may be the node itself, which has moved so
/// quickly that the links to where it was have not ended yet.
result<void> shard_links::admit_one_process(const node_hello& other, const members::node& member) {
  std::string reached_at;
  bool proven = false;
  {
    const std::lock_guard lock(mutex_);
    const auto known = reached_.find(other.node);
    if (known == reached_.end() || known->second.address == other.address) return {};
    reached_at = known->second.address;
    if (member.address != other.address) {
      auto& seen = rivals_[other.node];
      if (seen.address != other.address) seen = {other.address};
      // Until it has read the log, this node may not know yet where the other one is.
      proven = seen.heartbeats >= heartbeats_of_proof && self_.members_version > 0;
    }
    std::erase_if(strangers_, [&](const node_hello& one) { return one.node == other.node; });
  }
  if (member.address == other.address) {
    dial_all(membership_.now()->state);
    net_.disconnect(other.node);
    return {};
  }
  return failure(error_kind::conflict, proven ? "data_folder_copied" : "node_id_taken",
                 "node " + other.name + " is alive at " + reached_at + ", but the node at " + other.address +
                     " claims the same identity: its data directory is a copy");
}

void shard_links::dial_too(const node_hello& stranger) {
  {
    const std::lock_guard lock(mutex_);
    const auto known = std::ranges::find(strangers_, stranger.node, &node_hello::node);
    const bool new_address = known == strangers_.end() || known->address != stranger.address;
    if (known != strangers_.end()) strangers_.erase(known);
    if (strangers_.size() == strangers_max) strangers_.erase(strangers_.begin());
    strangers_.push_back(stranger);
    if (!new_address) return;
  }
  dial_all(membership_.now()->state);
}

/// It is where the members know it.
void shard_links::dial_nowhere_else(node_id member) {
  {
    const std::lock_guard lock(mutex_);
    if (std::erase_if(strangers_, [&](const node_hello& one) { return one.node == member; }) == 0) return;
  }
  dial_all(membership_.now()->state);
}

bool shard_links::speaks_with(node_id who) const {
  if (membership_.has(who)) return true;
  const std::lock_guard lock(mutex_);
  const auto known = std::ranges::find(strangers_, who, &node_hello::node);
  return known != strangers_.end() && known->cluster != 0;
}

void shard_links::dial_all(const members::state& cluster) {
  std::vector<std::string> all;
  for (const auto& one : cluster.nodes) all.push_back(one.address);
  {
    const std::lock_guard lock(mutex_);
    // What the config says was true when the cluster began.
    if (membership_.now()->version == 0) all.insert(all.end(), seeds_.begin(), seeds_.end());
    for (const auto& one : strangers_) all.push_back(one.address);
    for (const auto& [who, place] : told_places_) all.push_back(place.address);
  }
  std::ranges::sort(all);
  all.erase(std::ranges::unique(all).begin(), all.end());
  net_.connect(std::move(all));
}

void shard_links::on_members(const membership::view_ptr& now) {
  std::vector<node_id> gone;
  node_hello said;
  {
    const std::lock_guard lock(mutex_);
    self_.members_version = now->version;
    was_member_ = was_member_ || (now->version > 0 && members::find(now->state, self_.node.value) != nullptr);
    said = self_;
    for (const auto& [who, hello] : reached_)
      if (hello.cluster != 0 && hello.members_version <= now->version && !members::find(now->state, who.value))
        gone.push_back(who);
    std::erase_if(strangers_, [&](const node_hello& one) {
      const auto* const member = members::find(now->state, one.node.value);
      return one.cluster != 0 && (member ? member->address == one.address : one.members_version <= now->version);
    });
  }
  if (const auto understood = features_.raise(members::feature_level(now->state)); !understood)
    notes_({note_level::error, understood.error().message});
  net_.announce(said);
  dial_all(now->state);
  for (const auto who : gone) net_.disconnect(who);
}

bool shard_links::reaches(node_id who) const {
  const std::lock_guard lock(mutex_);
  return reached_.contains(who);
}

bool shard_links::hears(node_id who) const {
  const std::lock_guard lock(mutex_);
  const auto missed = heartbeats_missed_.find(who);
  return missed != heartbeats_missed_.end() && missed->second < heartbeats_missed_max;
}

bool shard_links::understands(node_id who, feature what) const {
  const std::lock_guard lock(mutex_);
  const auto known = reached_.find(who);
  return known == reached_.end() || known->second.feature_level >= level_of(what);
}

std::vector<node_hello> shard_links::reached() const {
  const std::lock_guard lock(mutex_);
  std::vector<node_hello> all;
  for (const auto& [who, hello] : reached_) all.push_back(hello);
  return all;
}

node_hello shard_links::self() const {
  const std::lock_guard lock(mutex_);
  return self_;
}

// --- Members that have moved together ----------------------------------------------------------------------------

void shard_links::look_for_others() {
  const auto known = membership_.now();
  std::vector<node_id> there;
  unsigned questions = 0;
  bool some_lapsed = false;
  {
    const std::lock_guard lock(mutex_);
    for (auto& [who, place] : told_places_) ++place.ticks;
    some_lapsed = std::erase_if(told_places_, [this](const auto& one) {
                    return reached_.contains(one.first) || one.second.ticks > told_place_ticks_max;
                  }) > 0;
    const bool all_reached = std::ranges::all_of(known->state.nodes, [this](const members::node& one) {
      return node_id{one.id} == self_.node || reached_.contains(node_id{one.id});
    });
    ticks_apart_ = all_reached ? 0 : ticks_apart_ + 1;
    if (ticks_apart_ % ticks_between_questions == 0) questions = ticks_apart_ / ticks_between_questions;
    for (const auto& [who, hello] : reached_)
      if (hello.cluster != 0) there.push_back(who);
  }
  if (some_lapsed) dial_all(known->state);
  if (questions == 0 || there.empty()) return;
  net_.send(there[questions % there.size()],
            frames::encode(frames::frame{0, frames::ask_charter{self().node.value, asks_for_places}}));
}

/// Once it is reached there, it is known by its own word.
void shard_links::hear_of_others(const frames::welcome& said) {
  const auto known = membership_.now();
  bool is_news = false;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& one : said.members) {
      const node_id who{one.node};
      const auto* const member = members::find(known->state, one.node);
      if (!member || member->address == one.address || who == self_.node || reached_.contains(who)) continue;
      if (std::ranges::find(said.reached, one.node) == said.reached.end()) continue;
      auto& place = told_places_[who];
      is_news = is_news || place.address != one.address;
      place = {one.address};
    }
  }
  if (is_news) dial_all(known->state);
}

// --- What the links say ------------------------------------------------------------------------------------------

void shard_links::on_link_up(const node_hello& to) {
  {
    const std::lock_guard lock(mutex_);
    reached_[to.node] = to;
    heartbeats_missed_[to.node] = 0;
    if (to.cluster != 0) expelled_ = false;
  }
  if (to.cluster == 0) return membership_.waits(to);
  tell_all({to.node, true});
}

void shard_links::on_link_down(node_id to) {
  clocks_.forget(to);
  if (stamps_) stamps_->correct(clocks_.correction());
  membership_.waits_no_more(to);
  {
    const std::lock_guard lock(mutex_);
    reached_.erase(to);
    heartbeats_missed_.erase(to);
    rivals_.erase(to);
  }
  tell_all({to, false});
}

void shard_links::tell_all(const peer_link& news) {
  for (const auto& shard : shards_) caf::anon_send(shard, news);
  for (const auto& watcher : watchers_) caf::anon_send(watcher, news);
}

frames::welcome shard_links::welcome_for(node_id who, std::uint64_t question) const {
  const auto known = membership_.now();
  auto there = reached();
  there.push_back(self());
  frames::welcome said{.charter = membership_.founded(),
                       .admitted = members::find(known->state, who.value) != nullptr,
                       .members = {},
                       .reached = {},
                       .status = {}};
  for (const auto& one : known->state.nodes) {
    said.members.push_back(introduction_of(one));
    const auto hello = std::ranges::find(there, node_id{one.id}, &node_hello::node);
    if (hello == there.end()) continue;
    said.reached.push_back(one.id);
    said.members.back().address = hello->address;
  }
  if (question == 0) return said;
  said.status = own_status_();
  said.status.question = question;
  return said;
}

survey_answers shard_links::survey(duration at_most) {
  const auto me = self().node;
  std::vector<node_id> others;
  for (const auto& one : reached())
    if (one.cluster != 0) others.push_back(one.node);
  const auto question = survey_.begin(others);
  for (const auto who : others)
    net_.send(who, frames::encode(frames::frame{0, frames::ask_charter{me.value, question}}));
  auto said = survey_.end(question, at_most);
  said.insert_or_assign(me, welcome_for(me, question));
  return said;
}

void shard_links::on_frame(node_id from, bytes data) {
  frames::frame arrived;
  const auto read = frames::decode(data, arrived);
  if (!read) return note_unreadable(from, describe(read.error()));
  if (arrived.shard >= shards_.size()) return note_unreadable(from, "no shard has that number");
  if (const auto* const asked = std::get_if<frames::ask_charter>(&arrived.content)) {
    net_.send(from, frames::encode(frames::frame{0, welcome_for(from, asked->question)}));
    return;
  }
  // Who reads the log from its start passes through the members of long ago, and may have forgotten the very leader
  // that sends it the rest. When the link is made anew, admit() sees who knows more.
  if (mutated("forgotten-leader-ignored") && !speaks_with(from)) return;
  if (!speaks_with(from)) return net_.disconnect(from);
  if (stamps_) stamps_->observe(timestamp{arrived.stamp_ns});
  if (std::holds_alternative<frames::ask_closed>(arrived.content) ||
      std::holds_alternative<frames::closed>(arrived.content))
    return caf::anon_send(closer_, peer_frame{from, std::move(arrived.content), false});
  if (const auto* const said = std::get_if<frames::welcome>(&arrived.content)) {
    hear_of_others(*said);
    return survey_.hear(from, *said);
  }
  if (const auto* const news = std::get_if<frames::gossip>(&arrived.content)) return on_gossip_(news->said);
  if (auto* const several = std::get_if<frames::beat>(&arrived.content)) return on_heartbeat(from, std::move(*several));
  caf::anon_send(shards_[arrived.shard], peer_frame{from, std::move(arrived.content), false});
}

void shard_links::greet() {
  const std::lock_guard lock(mutex_);
  for (const auto& [who, hello] : reached_)
    if (hello.cluster != 0) collector_->greet(who);
}

std::vector<node_id> shard_links::fallen_silent() {
  std::vector<node_id> silent;
  const std::lock_guard lock(mutex_);
  for (auto& [who, missed] : heartbeats_missed_)
    if (++missed == heartbeats_missed_max) silent.push_back(who);
  return silent;
}

void shard_links::on_heartbeat(node_id from, frames::beat what) {
  if (what.clock_ns != 0) clocks_.hear(from, timestamp{what.clock_ns}, time_.now());
  if (stamps_) stamps_->correct(clocks_.correction());
  {
    const std::lock_guard lock(mutex_);
    if (const auto known = heartbeats_missed_.find(from); known != heartbeats_missed_.end()) known->second = 0;
    if (const auto known = rivals_.find(from); known != rivals_.end()) ++known->second.heartbeats;
  }
  for (auto& one : what.said) {
    if (one.shard >= shards_.size()) return note_unreadable(from, "no shard has that number");
    const bool from_leader = std::holds_alternative<replication::append_request>(one.body);
    caf::anon_send(shards_[one.shard], peer_frame{from, std::move(one.body), true});
    if (from_leader) heard_leader_[one.shard].store(true, std::memory_order_relaxed);
  }
}

void shard_links::note_unreadable(node_id from, const std::string& why) {
  notes_({note_level::warning, "node " + std::to_string(from.value) + " sent a frame that can't be read: " + why});
}

}  // namespace bv::runtime
