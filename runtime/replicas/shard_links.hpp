#pragma once

#include <atomic>
#include <caf/actor.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/schema/cluster/frames.hpp"
#include "runtime/cluster/features.hpp"
#include "runtime/cluster/gossip.hpp"
#include "runtime/cluster/heartbeat.hpp"
#include "runtime/cluster/interconnect.hpp"
#include "runtime/cluster/membership.hpp"
#include "runtime/cluster/peer_clocks.hpp"
#include "runtime/cluster/standstill.hpp"
#include "runtime/note.hpp"
#include "runtime/replicas/cluster_survey.hpp"

namespace bv::runtime {

class call_exchange;
class ephemeral_channel;
class feed_source;

// Mail from the links to a shard's actor.

struct peer_frame {
  node_id from;
  frames::content content;
  bool in_heartbeat = false;  ///< with those of other shards: the answer can wait for this node's next heartbeat
  frame_credit credit = {};   ///< released with this message, so a full mailbox slows the sender down
  timestamp arrived = {};     ///< of a request, whose time to its deadline counts from then
};
/// A command or a read that another node has forwarded.
inline bool is_request(const frames::content& what) {
  return std::holds_alternative<frames::ask>(what) || std::holds_alternative<frames::look>(what);
}
struct peer_link {
  node_id peer;
  bool up = false;
};
/// A node that can be reached, and has let so many heartbeats pass without a word.
struct peer_silent {
  node_id peer;
  std::uint64_t silent_ms = 0;
};

/// What the shards of different nodes say to each other: frames of the interconnect become mail of the shards'
/// actors. Speaks with the membership's nodes, with those that wait to be let in, and with strangers of this cluster
/// that know more of its members than this node does: they may have joined while it was away. Threads: any.
class shard_links final : public interconnect_listener, public gossip {
 public:
  /// `all` must outlive it.
  shard_links(node_hello self, membership& all, interconnect& net, const clock& time, const note_handler& notes);
  ~shard_links() override { close(); }

  /// Shards in the order of their numbers; before start().
  void connect(std::vector<caf::actor> shards);
  /// Is mailed each peer_link as well; before start().
  void watch(caf::actor watcher) { watchers_.push_back(std::move(watcher)); }
  /// Frames carry and raise `clock`; those of closing rounds are mailed to `closer`. Before start().
  void stamp_with(hybrid_clock& clock, caf::actor closer) {
    stamps_ = &clock;
    closer_ = std::move(closer);
  }
  /// Heartbeats carry the clocks that `supervisor` compares. Before start().
  void supervise_with(clock_supervisor& supervisor) {
    supervisor_ = &supervisor;
    collector_->supervise_with(supervisor);
  }
  /// May be null.
  [[nodiscard]] const clock_supervisor* supervisor() const { return supervisor_; }
  /// Connects `channel` to the other nodes; before start(). It must outlive the links' last call.
  void carry(ephemeral_channel& channel) { ephemeral_ = &channel; }
  /// Likewise.
  void carry(feed_source& feeds, call_exchange& calls) {
    feeds_ = &feeds;
    calls_ = &calls;
  }
  /// `keeper` is mailed each peer_link, and the frames with the membership. Before start().
  void send_members_to(caf::actor keeper) {
    watch(keeper);
    keeper_ = std::move(keeper);
  }
  /// What others hear who ask how this node stands; before start().
  void answer_with(std::function<frames::node_status()> own) { own_status_ = std::move(own); }
  /// Likewise; see cluster_options::facts.
  void answer_facts_with(std::function<std::string(std::uint64_t)> source) { own_facts_ = std::move(source); }
  /// Called once when the others have proven that this node must not go on; before start().
  void on_expelled(std::function<void(const error&)> told) { on_expelled_ = std::move(told); }
  /// Begins to speak with the others: the members, and, as long as the log has not said who they are, with `seeds`.
  result<void> start(std::vector<std::string> seeds);
  /// To the same shard's actor on `to`. False if it is certain that it never comes.
  bool send(node_id to, storage::shard_id shard, frames::content what);
  /// Stamps the frame and sends it, unless the link has a backlog.
  bool send_unless_busy(node_id to, frames::frame& frame);
  /// As send(), of replicas: it leaves with what other shards say in this heartbeat, or in the next.
  void send_in_heartbeat(node_id to, storage::shard_id shard, replication::body what) {
    collector_->add(to, shard, std::move(what));
  }
  [[nodiscard]] heartbeat_holder begin_heartbeat() {
    standstill_.tick(time_.now());
    return std::make_shared<const heartbeat>(collector_);
  }
  /// Whether the heartbeats have stopped meanwhile.
  [[nodiscard]] const standstill& stood_still() const { return standstill_; }
  /// Whether a leader's heartbeat has been mailed to the shard since this was asked last.
  [[nodiscard]] bool has_heard_leader(storage::shard_id shard) {
    return heard_leader_[shard.value].exchange(false, std::memory_order_relaxed);
  }
  /// Every member that is reached hears in this heartbeat that this node lives, whether a shard has something to say or not.
  void greet();
  /// To be asked once a heartbeat: who has been silent for `heartbeats_missed_max` of them. Each silence is told once.
  [[nodiscard]] std::vector<node_id> fallen_silent();
  static constexpr unsigned heartbeats_missed_max = 4;
  /// Call it once a second: runs look_for_others() and repeats rejected announcements of the ephemeral channel.
  void tick();
  /// While a member is not reached, this asks one node that is, each time another, where the members are: members that
  /// have moved together know each other's old address only.
  void look_for_others();
  static constexpr unsigned ticks_between_questions = 3;
  /// So long a member is looked for where others have said that they reach it, unless they say it again.
  static constexpr unsigned told_place_ticks_max = 30;
  /// What is gathered leaves now.
  void flush() { collector_->flush(); }
  /// Nothing that is gathered leaves any more.
  void close() { collector_->close(); }
  [[nodiscard]] bool reaches(node_id who) const;
  /// It is reached, and has not fallen silent.
  [[nodiscard]] bool hears(node_id who) const;
  /// The other nodes that are heard and may hold the shard, its voters first.
  [[nodiscard]] std::vector<node_id> replicas_of(storage::shard_id shard) const;
  /// This node was a member, and the others say that it is none any more.
  [[nodiscard]] bool expelled() const;
  /// False if it is known that the node's version does not understand that.
  [[nodiscard]] bool understands(node_id who, feature what) const;
  /// What the nodes that are reached say of themselves.
  [[nodiscard]] std::vector<node_hello> reached() const;
  /// Asks all members that are reached how they stand, and waits for their answers, this node's among them.
  survey_answers survey(duration at_most, std::uint64_t facts_request = 0);
  /// When that node's clock said so, or before, this node's said `moment`.
  [[nodiscard]] timestamp by_clock_of(node_id there, timestamp moment) const { return clocks_.at_least(there, moment); }
  /// As this node introduces itself now.
  [[nodiscard]] node_hello self() const;
  /// What may be said in this cluster.
  [[nodiscard]] feature_gate& features() { return features_; }

  void spread(bytes_view news) override;
  void listen(std::function<void(bytes_view)> heard) override { on_gossip_ = std::move(heard); }

  result<void> admit(const node_hello& other) override;
  void on_refused(const error& why) override;
  void on_link_up(const node_hello& to) override;
  void on_link_down(node_id to) override;
  void on_frame(node_id from, bytes frame, frame_credit credit = {}) override;

 private:
  /// Nodes that are no members, as far as is known here, or members that have moved: the oldest is forgotten.
  static constexpr std::size_t strangers_max = 32;

  /// Another process that says it is a node that is reached elsewhere.
  struct rival {
    std::string address;
    unsigned heartbeats = 0;     ///< of the one that is reached, heard since this one was met
    timestamp rejected_at = {};  ///< the last time that it was rejected in favour of that one
  };
  /// After this many, the rival is probably a copy, and may lack what the original has acknowledged. It is not admitted
  /// for `rival_hold` after the original's link has ended, because the original may only be restarting or cut off.
  static constexpr unsigned heartbeats_of_suspicion = 5;
  static constexpr duration rival_hold = std::chrono::seconds{60};
  /// So many heartbeats are no leftovers of a process that has died: both live.
  static constexpr unsigned heartbeats_of_proof = 40;

  /// Where others reach a member.
  struct told_place {
    std::string address;
    unsigned ticks = 0;  ///< since they said so
  };
  /// The number of the question where the members are: no survey has it, and 0 would pass for an answer to all.
  static constexpr std::uint64_t asks_for_places = ~std::uint64_t{0};

  void on_members(const membership::view_ptr& now);
  result<void> admit_one_process(const node_hello& other, const members::node& member);
  void dial_too(const node_hello& stranger);
  void dial_nowhere_else(node_id member);
  void hear_of_others(const frames::welcome& said);
  /// Whether what it says reaches the shards.
  [[nodiscard]] bool speaks_with(node_id who) const;
  /// Without the lock.
  void dial_all(const members::state& cluster);
  [[nodiscard]] frames::welcome welcome_for(node_id who, std::uint64_t question, std::uint64_t facts_request) const;
  void tell_all(const peer_link& news);
  void on_heartbeat(node_id from, frames::beat what, const frame_credit& credit);
  /// False if the frame concerns neither feeds nor calls.
  bool on_partial_frame(node_id from, frames::frame& frame, const frame_credit& credit);
  void note_unreadable(node_id from, const std::string& why);

  membership& membership_;
  feature_gate features_;
  interconnect& net_;
  const clock& time_;
  const note_handler& notes_;
  const std::shared_ptr<heartbeat_collector> collector_;  ///< heartbeats may outlive this
  std::vector<caf::actor> shards_, watchers_;
  std::unique_ptr<std::atomic<bool>[]> heard_leader_;  ///< by shard
  mutable std::mutex mutex_;
  node_hello self_;
  std::map<node_id, node_hello> reached_;
  std::map<node_id, unsigned> heartbeats_missed_;  ///< of those that are reached
  std::vector<std::string> seeds_;                 ///< until the membership is the log's
  std::vector<node_hello> strangers_;              ///< oldest first
  std::map<node_id, told_place> told_places_;      ///< of members that are not reached
  unsigned ticks_apart_ = 0;                       ///< since all members were reached
  bool was_member_ = false;                        ///< as the log says
  bool expelled_ = false;
  std::map<node_id, rival> rivals_;
  std::function<frames::node_status()> own_status_ = [] { return frames::node_status{}; };
  std::function<std::string(std::uint64_t)> own_facts_;
  std::function<void(const error&)> on_expelled_;
  std::function<void(bytes_view)> on_gossip_ = [](bytes_view) {};
  std::atomic<bool> ends_{false};
  cluster_survey survey_;
  peer_clocks clocks_;
  clock_supervisor* supervisor_ = nullptr;
  hybrid_clock* stamps_ = nullptr;
  ephemeral_channel* ephemeral_ = nullptr;
  feed_source* feeds_ = nullptr;
  call_exchange* calls_ = nullptr;
  caf::actor closer_, keeper_;
  standstill standstill_;
};

}  // namespace bv::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::peer_frame)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::peer_link)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::peer_silent)
