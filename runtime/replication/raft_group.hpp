#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "runtime/replication/consensus.hpp"
#include "runtime/replication/disk_stall.hpp"
#include "runtime/replication/entry_cache.hpp"
#include "runtime/replication/environment.hpp"
#include "runtime/replication/log_feed.hpp"
#include "runtime/replication/log_start.hpp"
#include "runtime/replication/log_writer.hpp"
#include "runtime/replication/options.hpp"
#include "runtime/replication/read_rounds.hpp"
#include "storage/digest/log_digest.hpp"
#include "storage/journal.hpp"

namespace bv::replication {

struct feed_status {
  server_id follower;
  storage::log_index match, target;  ///< durable there, to be durable there
};

struct group_status {
  consensus_view raft;
  configuration members;
  std::vector<feed_status> feeds;
};

/// Called once, on the owner's thread, possibly before the call returns.
using change_handler = std::function<void(result<void>)>;

/// One shard's replica: keeps the shard's journal the same as a majority's, with whoever of the servers leads.
///
/// All members run on the owner's thread; nothing blocks but a vote, a new term and the
/// cutting of a conflict, which are durable before anything that depends on them
/// leaves. Its owner listens to the journal for its shard, and says here what it hears.
class raft_group final : private consensus_world {
 public:
  struct environment {
    storage::journal& log;
    transport& peers;
    group_host& host;
    group_listener& listener;
  };
  raft_group(storage::shard_id shard, server_id self, environment around, const group_options& options);
  ~raft_group() override;
  raft_group(const raft_group&) = delete;
  raft_group& operator=(const raft_group&) = delete;

  /// Reads where the log stands and begins to take part. `founders` begin a group: of an empty log all of them give the
  /// same ones; of a log that a node wrote alone it gives itself. Without them a server waits to be added.
  /// Errors: as the journal's; `configuration_dropped`; `not_bare` if the log names its servers already;
  /// `founder_not_alone` if others should found on a log that they don't have.
  result<void> start(const std::optional<configuration>& founders = {});
  /// Begins a group with a log that this server alone has: restored from a backup, or written before there was
  /// a group. All of it counts as committed, and whatever servers it names are forgotten. The other founders'
  /// logs must be empty, and they start() without founders: they have no say before this server's log has
  /// reached them, configuration included, so whoever leads has all of it. Says whether the group begins now;
  /// false if it had begun already, and just goes on. Errors: as the journal's; `founder_has_no_vote`.
  result<bool> start_with_history(const configuration& founders);
  /// Begins a group on a log that several founders have. Each one whose log ends with `history` appends the same
  /// configuration. One that has less can vote, but not lead, until a leader has sent it the rest. Returns whether this
  /// server appends the configuration now. Errors: as the journal's.
  result<bool> start_on_common_history(const configuration& founders, const common_history& history);

  /// To be called every heartbeat_ms or oftener.
  void tick();
  void receive(message what);
  /// Whether messages reach `peer`. Only a hint: if the leader can't be reached and is silent, it is given up sooner.
  void on_link(server_id peer, bool up);
  /// To be called with each tick if every server understands what it says then: see raft_group_rest.cpp.
  void rest_when_calm();
  [[nodiscard]] bool rests() const { return rests_since_ms_.has_value(); }
  /// The leader may be gone: an idle group looks after it. `silent_ms`: its node has said nothing for so long.
  void doubt_leader(std::uint64_t silent_ms = 0);
  /// The journal's news of the shard.
  void on_durable(storage::log_index through);
  void on_journal_failed(const error& why);

  /// True while it leads or follows a leader and nothing else is in progress. Then propose() and on_durable() neither
  /// wait for the journal nor change the server's role.
  [[nodiscard]] bool is_steady() const;
  /// The same of receive(), in a steady group: the message only extends the log, or acknowledges entries.
  [[nodiscard]] bool is_routine(server_id from, const body& what) const;

  /// The owner has applied the entries through `index`. They are never truncated, whatever the stored commit index is.
  void protect(storage::log_index index) { protected_ = std::min(index, around_.log.bounds(shard_).last); }
  /// The last entry that is committed or protected.
  [[nodiscard]] storage::log_index last_final() const { return std::max(told_.committed, protected_); }
  /// The owner completes it if necessary.
  [[nodiscard]] storage::log_digest& digest() { return digest_; }

  /// A committed entry that is still in memory; null if it is not.
  [[nodiscard]] shared_bytes find(storage::log_index index) const;

  /// Index and term for which the next batch is to be sealed. Mean something while this server serves as leader.
  [[nodiscard]] storage::log_index next_index() const;
  [[nodiscard]] storage::term_number term() const;
  [[nodiscard]] storage::event_offset next_offset() const { return next_offset_; }
  /// Appends a batch that is sealed for next_index(), term() and next_offset(). on_committed() tells when it is safe.
  /// Errors (nothing happened): `not_leader`, `leadership_moves`, `overloaded`, `group_stopped`.
  result<void> propose(shared_bytes batch);

  /// Calls back with an index once it is certain that this server led when the read came: what is committed up
  /// to there is all that a linearizable read must see. Errors: `not_leader`, `overloaded`, `group_stopped`.
  void read_barrier(read_handler done);

  /// Membership, for the leader, one change at a time. Errors: `not_leader`, `change_pending`,
  /// `already_member`, `no_such_server`, `same_role`, `catch_up_timeout`, `leader_itself`; an
  /// error does not say that the change will not happen if the leadership was lost.
  void add_learner(server_id who, change_handler done);
  void promote(server_id who, change_handler done);
  void demote(server_id who, change_handler done);
  void remove(server_id who, change_handler done);
  /// Hands the leadership over. Meanwhile proposals are refused. Errors also: `transfer_timeout`.
  void transfer(server_id to, change_handler done);

  [[nodiscard]] group_status status() const;
  /// Nothing if this server does not lead or the other is no member.
  [[nodiscard]] std::optional<follower_view> follower(server_id who) const;

 private:
  enum class phase : std::uint8_t { idle, founding, running, storing_ranges };
  /// A second: long enough that a shop with few customers does not go to sleep between two of them.
  static constexpr unsigned rest_after_ticks = 20;
  struct pending_change {
    change_handler done;
    std::optional<server_id> learner;  ///< is made one when it has been added
  };
  struct pending_transfer {
    server_id to;
    change_handler done;
    std::uint64_t deadline_ms;
  };
  struct told {
    storage::log_index committed;
    bool leading = false;
    storage::term_number term;
    server_id leader;
    storage::log_index configuration_index;
    bool configuration_committed = false;
    std::optional<storage::log_index> noted_configuration;  ///< in the journal's cursor
  };

  // consensus_world
  void save(const storage::hard_state& state) override;
  void append(storage::log_index first, std::vector<entry_label> entries, std::uint64_t ticket) override;
  void truncate(storage::log_index from) override;
  void send(server_id to, body what, std::size_t entries) override;
  void left_behind(server_id to) override { behind_.insert(to); }
  std::uint64_t now_ms() override;
  std::uint64_t random_below(std::uint64_t bound) override { return around_.host.random_below(bound); }

  result<void> found(const configuration& founders, log_start from);
  result<void> write_first(const configuration& founders, log_start from, storage::term_number term = {});
  result<void> run(log_start from);
  /// A server that has dropped its log and copies it again passes through configurations in which it had a vote. With
  /// another such server it could form a quorum of one of them. So it is no member of those, and takes no part in
  /// elections until it has the entry at which it was excluded.
  void disown(storage::log_index index, configuration& members) const;
  void disown(start_point& point) const;
  [[nodiscard]] bool abstains_from(const body& what) const;
  [[nodiscard]] bool working() const { return phase_ == phase::running && !failure_; }
  void fail(error why);
  void check(const result<void>& outcome);

  [[nodiscard]] bool calm(const consensus_view& now) const;
  void wake(std::uint64_t silent_ms = 0);
  void look_for_leader();
  void rest_with(server_id leader, const append_request& last_word);
  /// False if the request was dropped.
  bool receive_entries(server_id from, append_request what);
  std::optional<storage::log_index> find_conflict(const append_request& request, const std::vector<entry>& entries);
  /// As receive_entries(), for a request with range records.
  bool receive_ranges(server_id from, const append_request& request, std::vector<entry> entries);
  [[nodiscard]] storage::log_index first_difference(storage::log_index previous,
                                                    const std::vector<entry>& entries) const;
  void defer(message what);
  result<void> restart_after_ranges();
  void add_digest(append_request& request) const;
  void receive_answer(server_id from, const append_answer& what);
  void check_stall(server_id from, const append_answer& answer);
  void receive_round(server_id from, const read_round& what);
  void receive_round_answer(server_id from, const read_round_answer& what);
  void send_entries(server_id to, append_request what, std::size_t entries);
  void send_message(server_id to, body what);

  /// Tells the listener and the waiting what has changed, until nothing does.
  void settle();
  bool tell_once(const consensus_view& now);
  bool tell_role(const consensus_view& now);
  bool end_change(const consensus_view& now);
  bool end_transfer(const consensus_view& now);
  bool go_on_reading(const consensus_view& now);
  void ask_round();
  void bound_memory(const consensus_view& now);
  void stop_leading();

  /// Whether copy_limits apply to the follower's feed.
  [[nodiscard]] bool is_limited(server_id follower) const;
  [[nodiscard]] bool lacks_room_for(const body& what) const;
  void start_feed(server_id to, std::optional<storage::log_index> from = {});
  void go_on_feeding();
  void read_log(storage::log_index from, std::size_t size_bytes,
                std::function<void(result<std::vector<storage::log_entry>>)> then);

  void change(change_handler done, std::optional<server_id> learner, const std::function<result<void>()>& ask);

  const storage::shard_id shard_;
  const server_id self_;
  const environment around_;
  const group_options options_;
  phase phase_ = phase::idle;
  log_writer writer_;
  /// During a stall the group exchanges no messages, as in a partition. Following the next leader instead would block
  /// this thread, which would have to save the new term.
  disk_stall stall_;
  configuration members_before_change_;  ///< what the followers know while this leader writes a configuration
  entry_cache cache_;
  storage::log_digest digest_{around_.log, shard_};
  storage::log_index protected_, excluded_at_;
  std::uint64_t leader_term_ = 0;           ///< of the newest append request
  storage::log_index final_before_leader_;  ///< last_final() at the first request of that term
  storage::event_offset next_offset_{1};
  log_start founded_;              ///< while the founding entry is written
  std::vector<entry> incoming_;    ///< of the append request that is being dealt with
  std::vector<message> deferred_;  ///< while range records are stored
  shared_bytes proposal_;          ///< while it is handed over
  std::optional<error> failure_;   ///< nothing leaves any more
  bool failure_told_ = false;
  bool settling_ = false;
  told told_;
  std::optional<storage::log_index> truncated_;  ///< and not told yet
  read_rounds reads_;
  std::optional<pending_change> change_;
  std::optional<pending_transfer> transfer_;
  std::set<server_id> relinked_;  ///< peers that may have restarted, and have not confirmed their log since
  std::set<server_id> behind_;    ///< whom a feed must be begun for
  std::map<server_id, std::unique_ptr<log_feed>> feeds_;
  std::vector<server_id> broken_feeds_;
  unsigned calm_ticks_ = 0;
  storage::log_index calm_at_;
  std::optional<std::uint64_t> rests_since_ms_;
  std::uint64_t rested_ms_ = 0;  ///< altogether
  std::uint64_t look_for_leader_at_ms_ = 0;
  std::uint64_t leadership_ = 0;  ///< what was begun for an earlier one is void
  std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);
  std::unique_ptr<consensus> consensus_;  ///< the last member: it calls back while it is destroyed
};

}  // namespace bv::replication
