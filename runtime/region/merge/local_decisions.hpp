#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>

#include "runtime/region/merge/outbox_log.hpp"
#include "runtime/region/merge/turn_claims.hpp"

namespace bv::runtime::region {

/// Whether a follower decides this request itself. Conditional and chained commands need the primary's version and order.
/// The outbox stores no receipt with payloads, because it would outlast the retention of the events.
bool is_decided_locally(const aggregate_type& type, const command_request& request);

/// Decides mergeable commands on a follower node, against the mirror's state evolved by the entity's pending events.
///
/// The commands of one entity take turns on each node. The append to the outbox expects the entity's version there, so
/// if another node was faster, the command is decided again. The outbox also remembers command IDs.
/// Threads: the executor's.
class local_decisions {
 public:
  static constexpr std::size_t requests_max = 4096;
  static constexpr duration default_timeout = std::chrono::seconds{10};

  struct environment {
    gateway& mirror;
    gateway& outbox;
    gateway& primary;
    outbox_log& log;
    ephemeral_channel& channel;  ///< of the local cluster
    const facts& known;
    const clock& time;
    merge_executor executor;
    note_handler notes;
    std::function<timestamp()> mirror_time;
    /// Has `log` catch up.
    std::function<result<void>()> catch_up;
    /// node::level() of the local cluster.
    std::function<void(duration, std::function<void(result<void>)>)> level_outbox;
  };

  local_decisions(environment env, std::uint64_t seed)
      : env_(std::move(env)), random_(seed), claims_(env_.channel, env_.time, env_.executor) {}

  void ask(const aggregate_type& type, command_request request, receipt_handler answer);
  /// The entity's state with its pending events. Its version counts them.
  void view(const aggregate_type& type, view_request request, view_handler answer);
  /// Fails all requests. The executor must run nothing afterwards.
  void fail_all(const error& why);

 private:
  static constexpr duration poll_interval = std::chrono::milliseconds{5};
  static constexpr duration level_timeout = std::chrono::seconds{1};

  struct command {
    const aggregate_type* type = nullptr;
    command_request request;
    receipt_handler answer;
    bool refreshed = false;  ///< it was rejected once, and the outbox has caught up since
    bool has_claim = false;
    storage::event_offset outbox_end = {};  ///< when this attempt read the entity's version in the outbox
  };
  struct read {
    const aggregate_type* type = nullptr;
    view_request request;
    view_handler answer;
  };

  void begin(command& cmd);
  void view_mirror(command& cmd, std::uint64_t outbox_version);
  void decide(command& cmd, std::uint64_t outbox_version, const entity_view& base);
  void evaluate(command& cmd, std::uint64_t outbox_version, const entity_view& current, bool facts_current);
  result<std::vector<encoded_event>> run_rules(const command& cmd, const entity_view& current, const facts& known);
  void reject(command& cmd, std::uint64_t version, const error& why);
  void unless_repeated(command& cmd, std::uint64_t version, std::function<void()> action);
  void append(command& cmd, std::uint64_t outbox_version, std::uint64_t version, std::vector<encoded_event> events);
  void respond_when_visible(command& cmd, std::uint64_t outbox_version, const receipt& accepted);
  void after_level(std::function<void()> action) const;
  void finish(command& cmd, result<receipt> response);
  void pop(const command& cmd);
  void load(std::list<read>::iterator position);
  result<std::optional<entity_view>> current_view(const aggregate_type& type, const entity_key& entity,
                                                  const entity_view& base) const;

  const environment env_;
  random_source random_;
  turn_claims claims_;
  std::map<entity_key, std::deque<command>> queues_;  ///< the first command of each is being decided
  std::size_t command_count_ = 0;
  std::list<read> reads_;
};

}  // namespace bv::runtime::region
