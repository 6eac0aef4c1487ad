#include "runtime/replicas/shard_links.hpp"

#include <algorithm>
#include <caf/send.hpp>
#include <string>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/cluster/ephemeral_channel.hpp"
#include "runtime/partial/call_exchange.hpp"
#include "runtime/partial/feed_source.hpp"
#include "runtime/time/clock_supervisor.hpp"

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
  // Requests can arrive from now on, so a pause before the first heartbeat must be noticed too.
  if (!mutated("pause-at-start-unnoticed")) standstill_.tick(time_.now());
  BV_TRY(net_.start(self(), *this));
  membership_.follow([this](const membership::view_ptr& now) { on_members(now); });
  return {};
}

bool shard_links::send(node_id to, storage::shard_id shard, frames::content what) {
  const auto stamp = stamps_ ? stamps_->latest() : timestamp{};
  // The receiver of a commit index waits until it has the shard up to there.
  const bool has_index = std::holds_alternative<frames::closed>(what) || std::holds_alternative<frames::end>(what);
  const bool is_sent = net_.send(to, frames::encode(frames::frame{shard.value, std::move(what), stamp.ns}));
  if (has_index && feeds_) feeds_->flush(to);
  return is_sent;
}

bool shard_links::send_unless_busy(node_id to, frames::frame& frame) {
  if (stamps_) frame.stamp_ns = stamps_->latest().ns;
  return net_.send_ephemeral(to, frames::encode(frame));
}

std::vector<node_id> shard_links::replicas_of(storage::shard_id shard) const {
  const auto known = membership_.now();
  std::vector<node_id> replicas;
  const auto add = [&](node_id node) {
    if (std::ranges::count(replicas, node) == 0 && hears(node)) replicas.push_back(node);
  };
  if (shard.value < known->state.shards.size())
    for (const auto voter : known->state.shards[shard.value].voters) add(node_id{voter});
  for (const auto& member : known->state.nodes)
    if (may_hold(known->state, shard, member.id)) add(node_id{member.id});
  return replicas;
}

void shard_links::spread(bytes_view news) {
  const auto frame = frames::encode(frames::frame{0, frames::gossip{bytes(news)}});
  for (const auto& one : reached())
    if (one.cluster != 0 && one.feature_level >= level_of(feature::access)) net_.send(one.node, frame);
}

void shard_links::tick() {
  look_for_others();
  if (ephemeral_) ephemeral_->repair_interest();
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
    if (const auto seen = rivals_.find(to.node); seen != rivals_.end() && seen->second.address == to.address)
      rivals_.erase(seen);
    if (to.cluster != 0) expelled_ = false;
  }
  if (to.cluster == 0) return membership_.waits(to);
  if (supervisor_) supervisor_->on_link(to.node, true);
  if (ephemeral_) ephemeral_->on_link_up(to.node);
  tell_all({to.node, true});
}

void shard_links::on_link_down(node_id to) {
  clocks_.forget(to);
  if (supervisor_) supervisor_->on_link(to, false);
  if (stamps_) stamps_->correct(clocks_.correction());
  membership_.waits_no_more(to);
  {
    const std::lock_guard lock(mutex_);
    reached_.erase(to);
    heartbeats_missed_.erase(to);
  }
  if (ephemeral_) ephemeral_->on_link_down(to);
  if (feeds_) feeds_->on_link_down(to);
  tell_all({to, false});
}

void shard_links::tell_all(const peer_link& news) {
  for (const auto& shard : shards_) caf::anon_send(shard, news);
  for (const auto& watcher : watchers_) caf::anon_send(watcher, news);
}

frames::welcome shard_links::welcome_for(node_id who, std::uint64_t question, std::uint64_t facts_request) const {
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
  if (facts_request != 0 && own_facts_) said.status.facts = own_facts_(facts_request);
  return said;
}

survey_answers shard_links::survey(duration at_most, std::uint64_t facts_request) {
  const auto me = self().node;
  std::vector<node_id> others;
  for (const auto& one : reached())
    if (one.cluster != 0) others.push_back(one.node);
  const auto question = survey_.begin(others);
  for (const auto who : others)
    net_.send(who, frames::encode(frames::frame{0, frames::ask_charter{me.value, question, facts_request}}));
  auto said = survey_.end(question, at_most);
  said.insert_or_assign(me, welcome_for(me, question, facts_request));
  return said;
}

void shard_links::on_frame(node_id from, bytes data, frame_credit credit) {
  frames::frame arrived;
  const auto read = frames::decode(data, arrived);
  if (!read) return note_unreadable(from, describe(read.error()));
  if (arrived.shard >= shards_.size()) return note_unreadable(from, "no shard has that number");
  if (const auto* const asked = std::get_if<frames::ask_charter>(&arrived.content)) {
    net_.send(from, frames::encode(frames::frame{0, welcome_for(from, asked->question, asked->facts_request)}));
    return;
  }
  // Who reads the log from its start passes through the members of long ago, and may have forgotten the very leader
  // that sends it the rest. When the link is made anew, admit() sees who knows more.
  if (mutated("forgotten-leader-ignored") && !speaks_with(from)) return;
  if (!speaks_with(from)) return net_.disconnect(from);
  if (stamps_) stamps_->observe(timestamp{arrived.stamp_ns});
  if (std::holds_alternative<frames::ask_closed>(arrived.content) ||
      std::holds_alternative<frames::closed>(arrived.content))
    return caf::anon_send(closer_, peer_frame{from, std::move(arrived.content), false, std::move(credit)});
  if (const auto* const said = std::get_if<frames::welcome>(&arrived.content)) {
    hear_of_others(*said);
    return survey_.hear(from, *said);
  }
  if (const auto* const news = std::get_if<frames::gossip>(&arrived.content)) return on_gossip_(news->said);
  if (const auto* const change = std::get_if<frames::interest>(&arrived.content); change && ephemeral_)
    return ephemeral_->on_frame(from, *change);
  if (const auto* const message = std::get_if<frames::ephemeral>(&arrived.content); message && ephemeral_)
    return ephemeral_->on_frame(*message);
  if (auto* const several = std::get_if<frames::beat>(&arrived.content))
    return on_heartbeat(from, std::move(*several), credit);
  if (feeds_ && on_partial_frame(from, arrived, credit)) return;
  const auto now = is_request(arrived.content) ? time_.now() : timestamp{};
  caf::anon_send(shards_[arrived.shard], peer_frame{from, std::move(arrived.content), false, std::move(credit), now});
}

bool shard_links::on_partial_frame(node_id from, frames::frame& frame, const frame_credit& credit) {
  const storage::shard_id shard{frame.shard};
  if (auto* const feed = std::get_if<frames::feed>(&frame.content)) {
    for (auto& part : feed->parts) {
      if (part.shard >= shards_.size()) continue;
      const auto& receiver = shards_[part.shard];
      frames::feed single{feed->epoch, {}};
      single.parts.push_back(std::move(part));
      caf::anon_send(receiver, peer_frame{from, std::move(single), false, credit});
    }
  } else if (auto* const subscription = std::get_if<frames::subscribe>(&frame.content)) {
    feeds_->on_subscribe(from, shard, std::move(*subscription));
  } else if (auto* const call = std::get_if<frames::call>(&frame.content)) {
    calls_->on_call(from, shard, std::move(*call), credit);
  } else if (auto* const reply = std::get_if<frames::reply>(&frame.content)) {
    calls_->on_reply(from, std::move(*reply));
  } else if (std::holds_alternative<frames::known_members>(frame.content)) {
    caf::anon_send(keeper_, peer_frame{from, std::move(frame.content), false, credit});
  } else {
    return false;
  }
  return true;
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

void shard_links::on_heartbeat(node_id from, frames::beat what, const frame_credit& credit) {
  if (supervisor_) supervisor_->on_heartbeat(from, what);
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
    caf::anon_send(shards_[one.shard], peer_frame{from, std::move(one.body), true, credit});
    if (from_leader) heard_leader_[one.shard].store(true, std::memory_order_relaxed);
  }
}

void shard_links::note_unreadable(node_id from, const std::string& why) {
  notes_({note_level::warning, "node " + std::to_string(from.value) + " sent a frame that can't be read: " + why});
}

}  // namespace bv::runtime
