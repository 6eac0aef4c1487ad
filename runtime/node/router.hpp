#pragma once

#include <atomic>
#include <caf/actor.hpp>
#include <functional>
#include <memory>
#include <vector>

#include "runtime/clock.hpp"
#include "runtime/cluster/standstill.hpp"
#include "runtime/gateway.hpp"
#include "runtime/integrity/log_integrity.hpp"
#include "runtime/limits.hpp"
#include "runtime/log/served_projection.hpp"
#include "runtime/metrics.hpp"
#include "runtime/shard_of.hpp"
#include "runtime/shards/shard.hpp"

namespace bv::runtime {

/// The gateway of a node: checks a request, admits it, and mails it to the shard's actor. Threads: any.
class router final : public gateway, public own_shard_gateway {
 public:
  router(const clock& time, const aggregate_types& types, const limits& bounds, storage::journal& log);

  /// Shards in the order of their numbers; before the first request.
  void connect(std::vector<caf::actor> shards, std::vector<shard_metrics*> measured);
  /// In a cluster, where another node may answer what this one has not read yet.
  void watch(const standstill& of) { stood_still_ = &of; }
  /// Requests fail while the node is quarantined. Before the first request.
  void watch(const log_integrity& integrity) { integrity_ = &integrity; }
  /// The node's facts_rounds. `leaderless`: nobody has led some shard for so long that there is no use in waiting.
  void connect(caf::actor facts, std::function<bool()> leaderless) {
    facts_ = std::move(facts);
    leaderless_ = std::move(leaderless);
  }

  /// The shards are gone, and the journal may follow: all who come from now on are told `stopping`.
  void close() { closed_ = true; }
  /// Rejects all commands from now on. False if it does so already.
  bool fence(const error& why);
  /// For a mirror, before the first request: every view is stale, and fails while `readable` does.
  void serve_stale_views(std::function<result<void>()> readable) { readable_ = std::move(readable); }
  /// Before the first request: node_options::check_type.
  void check_types_with(std::function<result<void>(std::string_view)> check) { check_type_ = std::move(check); }

  void ask(command_request request, receipt_handler answer) override;
  void ask_own_shard(command_request request, receipt_handler answer, std::uint64_t tenure) override;
  void view(view_request request, view_handler answer) override;
  void when_current(timestamp deadline, std::function<void(result<void>)> done) override;
  /// Waits only for `models`; null stands for all.
  void when_current(read_model_list models, timestamp deadline, std::function<void(result<void>)> done);

 private:
  /// Long enough for an election.
  static constexpr duration current_within_max = std::chrono::seconds{5};

  void send(command_request&& request, receipt_handler&& answer, std::optional<std::uint64_t> own_tenure);
  result<void> check(const entity_key& who) const;
  void make_stale(view_request& request, view_handler& answer) const;
  /// Takes a place among the requests in flight, or says why not.
  result<void> admit(storage::shard_id shard) const;

  const clock& time_;
  const aggregate_types& types_;
  const limits& bounds_;
  storage::journal& journal_;
  std::vector<caf::actor> shards_;
  std::vector<shard_metrics*> measured_;
  caf::actor facts_;
  std::function<bool()> leaderless_;
  const standstill* stood_still_ = nullptr;
  const log_integrity* integrity_ = nullptr;
  std::function<result<void>()> readable_;
  std::function<result<void>(std::string_view)> check_type_;
  error fence_error_;  ///< written once, between the two flags
  std::atomic<bool> fencing_{false}, fenced_{false};
  std::atomic<bool> closed_{false};
};

}  // namespace bv::runtime
