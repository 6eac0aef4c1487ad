#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <variant>
#include <vector>

#include "runtime/clock.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/entities/companion.hpp"
#include "runtime/entities/live_entities.hpp"
#include "runtime/flight_recorder.hpp"
#include "runtime/gateway.hpp"
#include "runtime/limits.hpp"
#include "runtime/log/recent_batches.hpp"
#include "runtime/metrics.hpp"
#include "runtime/note.hpp"
#include "runtime/note_limiter.hpp"
#include "runtime/order/commit_listener.hpp"
#include "runtime/order/commit_order.hpp"
#include "runtime/random.hpp"
#include "runtime/shards/commit_pipeline.hpp"
#include "runtime/shards/committed_reads.hpp"
#include "runtime/shards/host/shard_host.hpp"
#include "runtime/shards/remote_handlers.hpp"
#include "runtime/shards/rule_revisions.hpp"
#include "runtime/shards/shard_log.hpp"
#include "runtime/shards/wake_schedule.hpp"
#include "storage/store.hpp"

namespace bv::runtime {

/// The aggregate types of a node by name.
using aggregate_types = std::map<std::string, std::shared_ptr<const aggregate_type>, std::less<>>;

/// One shard: hosts its entities, decides their commands one after the other, writes what was decided, and lets answers
/// go once they are committed. All members run on the shard's actor; nothing here blocks, waits or knows CAF.
///
///     command → live? ──no──→ recover (stashed meanwhile) ─┐
///                 └─yes──────────────────────────────────────┴→ dedupe → decide, evolve → record → journal
///     durable → committed: derived store, log followers, answers, companions
///
/// Everything that an answer depends on is committed before it leaves: a rejection and a view wait for the newest
/// record of their entity. The exception is a saga on a single node: see order/commit_order.hpp.
class shard {
 public:
  struct environment {
    storage::store& store;
    shard_log& log;
    const clock& time;
    const aggregate_types& types;
    gateway& entities;
    const facts& known;
    shard_host& host;
    commit_listener& committed;
    shard_metrics& measured;
    const limits& bounds;
    const note_handler& notes;
    flight_recorder& flight;
    tracer* tracing = nullptr;         ///< null: nothing is traced
    std::uint16_t shards = 1;          ///< of the node; they share its memory budget
    commit_order* order = nullptr;     ///< publishes the commits of a single node; null: the shard does
    own_shard_gateway* own = nullptr;  ///< null: a saga treats its own shard like any other
  };

  shard(storage::shard_id id, std::uint64_t seed, environment around);
  ~shard();

  /// Serves from now on, with what the log says is committed. Reads the wake-ups that are due.
  result<void> start();
  /// Serves no more until the next start(): who waits for an answer gets `why`, though what they asked for may yet be
  /// committed, and what was in memory is forgotten.
  void step_down(const error& why);
  /// As node::fence(). It is final, and may precede start().
  void fence(const error& why);
  /// In a cluster, first of all: what is committed up to `through` took effect in an earlier life of the node.
  result<void> begin_after(storage::log_index through);
  /// Another node leads and this batch is committed: it takes effect here. Errors: `journal_corrupt`.
  result<void> take_in(storage::log_index index, shared_bytes batch, taken_snapshots snapshots = {});

  /// A node that may lead next lacks the snapshots that were taken within that
  /// time: there will be others of those entities, with what they record next.
  void renew_snapshots(duration of_the_last);

  void deliver(admitted_command&& command);
  /// A stale one is answered also while another node leads.
  void deliver(admitted_view view);
  /// Writes the entity's whole state into the log, so that its records
  /// before may be dropped. `done` hears that it is on its way, or why not.
  /// `first`, if not empty, is a command that is executed directly before; its rejection is the outcome.
  /// `earlier_state`, the batch of the state that this one replaces, is stored as the record's `reply`.
  void record_state(const entity_key& who, std::function<void(result<void>)> done, bytes first = {},
                    storage::log_index earlier_state = {});
  /// Writes a record that changes nothing, so that the entity lies after the next horizon (storage/expiry.hpp).
  void keep_alive(const entity_key& who, std::function<void(result<void>)> done);
  /// Writes the horizon. Every saga run without a record after `index` must be one that may expire.
  result<void> expire_through(storage::log_index index);
  /// Removes older idempotency keys from the entities that are in memory, and from those that are loaded later.
  void expire_keys_before(timestamp moment);
  /// Hands what is open to the log now.
  void seal() { append_open_batch(); }
  /// Nothing is under way that only this node can end.
  [[nodiscard]] bool idle() const;
  /// Whether a read of the store is under way in the background.
  [[nodiscard]] bool reads_store() const { return !committed_reads_.idle() || scans_ > 0; }
  void on_recovered(const entity_key& who, std::uint64_t tenure, result<recovered_entity> found);
  void on_durable(storage::log_index index);
  void on_failed(const error& why);

  // What a thread that may not block can run (shard_inline.cpp).
  /// Sealing and committing what is in the pipeline.
  [[nodiscard]] bool commits_briefly() const;
  [[nodiscard]] bool decides_briefly(std::string_view type, std::size_t command_size_bytes) const;
  /// Decides the command that such a thread had to postpone, if there is one. Call it before any other member.
  void decide_postponed();

  /// Refuses what comes from now on; calls `stopped` when all that was accepted is answered.
  void stop(std::function<void()> stopped);

 private:
  struct wake_check {};  ///< stashed while an entity that has a wake-up is recovered
  /// Gets the entity once it is in memory, or the reason why it cannot be loaded.
  using entity_task = std::function<void(const result<entity*>&)>;
  struct timer_sweep;
  using stashed = std::variant<admitted_command, admitted_view, wake_check, entity_task>;
  /// What waits for a remote handler's answer about one entity.
  struct remote_line {
    std::uint64_t ticket = 0;                  ///< of the question
    std::deque<stashed> waiting;               ///< the first is the command that is being decided, …
    std::unique_ptr<recovered_entity> behind;  ///< … unless this is being evolved
  };

  /// Recoveries from the store. The requests of each are in recovering_.
  struct load_queue {
    std::deque<entity_key> waiting;  ///< for memory
    std::size_t under_way = 0;
    std::size_t expected_size_bytes = std::size_t{64} << 10;  ///< of the next entity, judged by the previous ones
    storage::log_index last_started_at;                       ///< what was committed when the last one started
  };

  static constexpr duration tick_interval = std::chrono::seconds{1};
  static constexpr std::size_t wake_ups_per_turn_max = 256;
  static constexpr std::size_t spare_events_max = 64;
  static constexpr duration wake_retry = std::chrono::milliseconds{50};
  /// An aggregate that refuses its own wake-up is asked again after this.
  static constexpr duration refused_wake_retry = std::chrono::seconds{60};
  /// The same of a remote one.
  static constexpr duration vain_remote_wake_retry = wake_schedule::horizon / 3;

  static error stopping_error();
  [[nodiscard]] bool serving() const { return !stopping_ && !failed_ && !not_serving_ && !fenced_; }

  // Requests.
  void stash(entity_key who, stashed what);
  void refuse(const entity_key& who, stashed& what, const error& why);
  void host_entity(const entity_key& who, result<recovered_entity> found);
  void make_live(entity_key who, const aggregate_type& type, recovered_entity found, std::span<stashed> waiting);
  void execute(entity& who, admitted_command&& command);
  void accept(entity& who, admitted_command& command, hash128_value id, std::uint64_t body_hash,
              const std::vector<encoded_event>& events);
  void reject(entity& who, admitted_command& command, hash128_value id, std::uint64_t body_hash,
              result<receipt> answer);
  void execute(entity& who, admitted_view view);
  void with_entity(const entity_key& who, entity_task task);
  void look(admitted_view view);
  /// A committed state, from memory or from the store.
  void look_at_committed(admitted_view view);
  /// As the log's; nobody is left without an answer because the shard stops meanwhile.
  void confirm(std::function<void(const result<void>&)> then);
  void answer_when_committed(const entity& who, admitted_command& command, result<receipt> answer);
  /// The answer rests on what is in memory alone: nothing was written for it.
  void answer_unwritten(const entity& who, admitted_command& command, result<receipt> answer);
  void reply(const receipt_handler& handler, result<receipt> answer, timestamp admitted);
  void reply(const view_handler& handler, result<entity_view> answer, timestamp admitted);
  const aggregate_type* type_of(const entity_key& who) const;

  // Records (shard_record.cpp).
  void record(entity& who, const admitted_command& command, hash128_value id, std::uint64_t body_hash,
              const std::vector<encoded_event>& events, const result<receipt>& answer);
  /// A record that changes nothing.
  [[nodiscard]] storage::record_view bare_record(const entity& who) const;
  result<void> execute_own(entity& who, bytes command);
  void write_state(entity& who, storage::log_index earlier_state);
  [[nodiscard]] result<void> check_writable() const;
  result<void> load_horizon();
  [[nodiscard]] bool has_expired(const entity_key& who, storage::log_index last) const;
  static timestamp wake_to_register(entity& who, timestamp now);
  void take_snapshot(entity& who, timestamp now);

  // The memory budget (shard_memory.cpp).
  void update_size(entity& who);
  void report_live_entities();
  void free_memory_soon();
  [[nodiscard]] bool may_start_load() const;
  void start_loads();
  void start_load(const entity_key& who);
  void time_out_waiting_loads(timestamp now);

  // Faults in the rules (shard_rules.cpp).
  result<std::vector<encoded_event>> run_rules(entity& who, admitted_command& command, const facts& known,
                                               timestamp now);
  static result<timestamp> wanted_wake(entity& who);
  void note_failure(const entity_key& who, const std::string& what, const error& why, const caller& from = {});
  /// The decision failed on a thread that may not block, and has changed nothing.
  [[nodiscard]] static bool needs_worker(const entity& who, const error& why);
  void postpone(admitted_command command);
  void discard(entity& who);
  void reload_discarded();

  // Changed rules (shard_revisions.cpp).
  void check_revisions();
  void save_revisions();
  void continue_sweep(const std::shared_ptr<timer_sweep>& sweep);
  void scan_for_sweep(const std::shared_ptr<timer_sweep>& sweep);
  void sweep_entity(const std::shared_ptr<timer_sweep>& sweep, const entity_key& key);
  void refresh_timer(entity& who);
  void finish_sweep();

  // What is asked again (shard_repeats.cpp).
  bool answered_before(entity& who, admitted_command& command, hash128_value id, std::uint64_t body_hash);
  [[nodiscard]] bool stands(const remembered_command& first, const admitted_command& again) const;
  void note_when_told(const entity& who, admitted_command& refused, hash128_value id);
  void void_other(entity& who, const admitted_command& command);

  // Waits (shard_waits.cpp).
  [[nodiscard]] bool may_have_uncommitted_cause(const admitted_command& command) const;
  void deliver_after_barrier(admitted_command command);
  void on_barrier(std::uint64_t number, const result<void>& committed);
  void decide_when_current(admitted_command command);
  void decide_when_fetched(admitted_command command);
  void decide_again(std::uint64_t number, const result<void>& current);
  static bool must_wait(const entity& who, const view_request& request);
  void await_version(admitted_view view);
  void show_awaited(const entity& who);
  void look_at_awaited(timestamp at);
  void time_out_awaited(timestamp now);
  void end_waits(const error& why);

  // Rules in other processes (shard_remote.cpp).
  /// False: there is no room for it, and it has been told so.
  bool admit_remote(const remote_type& type, admitted_command& command);
  bool admit_remote(const remote_type& type, admitted_view& view);
  remote_type::outcome_handler open_line(const entity_key& who, remote_line line);
  void ask_to_decide(entity& who, const remote_type& type, admitted_command command);
  void on_decided(entity& who, std::deque<stashed> waiting, result<remote_outcome> said);
  void ask_to_evolve(const entity_key& who, const remote_type& type, std::vector<stashed> waiting,
                     recovered_entity found);
  void on_evolved(const entity_key& who, remote_line line, result<remote_outcome> said);
  void turn_away(const entity_key& who, std::deque<stashed>& waiting, const error& why);
  void end_lines(const error& why);

  // What the flight recorder is told (shard_flight.cpp).
  void note_hand_over(const admitted_command& command, timestamp now) const;
  void note_hand_over(const admitted_view& view, timestamp now) const;
  void note_decision(const entity& who, const result<std::vector<encoded_event>>& events, timestamp began) const;
  void note_commit(const pipelined_batch& batch) const;

  // Sagas that continue at the decision (companion_host.cpp).
  friend class companion_host;
  void tell_sagas(pipelined_batch& batch);
  void tell_sagas_soon();
  [[nodiscard]] bool is_released(storage::log_index index) const;
  void after_release(storage::log_index index, release_handler action);
  void when_all_committed(release_handler done);

  // Commits.
  void seal_when_idle();
  void post_seal(bool is_awaited);
  [[nodiscard]] bool may_seal() const;
  [[nodiscard]] bool sagas_continue_at_append() const;
  void seal_and_continue();
  /// Null if no batch was open. In a cluster, the append may also have dropped the batch.
  pipelined_batch* append_open_batch();
  std::vector<storage::entity_update> take_updates(pipelined_batch& batch);
  void commit(pipelined_batch& batch);
  void fail(pipelined_batch& batch, const error& why);
  void drop_uncommitted(const error& why);
  void tell_companion(entity& who);
  std::unique_ptr<companion_services> make_services();
  void time_out_withheld(timestamp now);
  void stop_if_idle();

  // Time.
  void keep_ticking();
  void tick();
  void wake_due();
  void schedule_wake();
  void check_wake(entity& who);
  void fire_timer(entity& who, timestamp now);
  void on_timer_answered(const entity_key& key, timestamp fired_at, const result<receipt>& answer);
  void wake_again(const entity_key& who, duration after);
  void wake_after_failure(const entity_key& who, const error& why);
  void move_wake(entity& who, timestamp wake);
  void passivate_idle(timestamp now);
  void passivate(entity& gone);

  const storage::shard_id id_;
  environment around_;
  random_source random_;
  commit_pipeline pipeline_;
  wake_schedule wakes_;
  live_entities live_{around_.bounds.live_entities_bytes_max / around_.shards};
  load_queue loads_;
  std::vector<std::unique_ptr<entity>> discarded_;  ///< wait for their records to be committed, and are then reloaded
  note_limiter limited_notes_{around_.notes};
  rule_revisions revisions_;
  entity revisions_entity_;  ///< stands for the records of revisions_ in the pipeline; has no type and no state
  entity horizon_entity_;    ///< the same for the horizon, which is its version
  timestamp keys_expired_before_;
  std::shared_ptr<timer_sweep> sweep_;
  std::size_t scans_ = 0;  ///< of sweeps, running in the background
  remote_handlers remote_;
  std::map<entity_key, remote_line> lines_;
  std::uint64_t next_ticket_ = 0;
  committed_reads committed_reads_;
  std::unordered_map<entity_key, std::vector<stashed>> recovering_;
  std::map<std::uint64_t, admitted_command> undecided_;       ///< until rows are current or fetched
  std::map<std::uint64_t, admitted_command> behind_barrier_;  ///< for remote handlers, until their causes are committed
  std::uint64_t next_undecided_ = 0;
  std::map<entity_key, std::vector<admitted_view>> awaited_;  ///< of versions that are still to come
  timestamp awaited_due_;                                     ///< when the next of them may time out; 0 none
  timestamp wake_scheduled_;                                  ///< earliest turn of wake_due() that is under way; 0 none
  std::size_t confirming_ = 0;  ///< answers that wait until it is certain that nobody else leads
  std::optional<admitted_command> postponed_;
  std::vector<storage::event_view> event_views_;        ///< reused by record(); not valid outside of it
  std::vector<encoded_event> spare_events_;             ///< empty; its memory is for the next decision
  std::unique_ptr<companion_services> spare_services_;  ///< for the next entity that turns out to have a companion
  bool seal_posted_ = false, awaited_seal_posted_ = false, sagas_untold_ = false;
  bool saga_awaits_seal_ = false;  ///< a saga or reaction waits for the append of the open batch
  bool freeing_posted_ = false;
  bool ticking_ = false;
  bool stopping_ = false;
  std::uint64_t tenure_ = 0;          ///< counts how often it began to serve or ceased to
  timestamp forgotten_told_;          ///< until then, refusals for now may have been told of which memory does not know
  std::optional<error> not_serving_;  ///< why
  std::optional<error> failed_, fenced_;
  std::function<void()> stopped_;
};

}  // namespace bv::runtime
