#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/schema/cluster/frames.hpp"
#include "runtime/cluster/interconnect.hpp"
#include "runtime/note.hpp"

namespace bv::runtime {

using frames::charter;
using frames::founder;

/// Whether a node was among those who founded the cluster.
bool founded_by(const charter& cluster, node_id who);

/// The founder whose log of the shard the cluster continues; 0 if all started empty.
node_id history_founder(const charter& cluster, storage::shard_id shard);

/// The cluster that a node belongs to from now on.
struct found_cluster {
  charter founded;
  std::vector<founder> members;  ///< of now; empty if the node is one of the founders
  friend bool operator==(const found_cluster&, const found_cluster&) = default;
};

/// How a node without a cluster comes to one. It meets the nodes that its config calls seeds. If none
/// of them belongs to a cluster, and all are there, the one whose name comes first writes the charter,
/// keeps it, and begins; the others find it in a cluster when they meet it again, ask for its charter,
/// keep that and begin as well. Nobody founds while a seed is missing: that one may know of a cluster
/// already. Who comes to a cluster that was founded without it asks until an operator has let it in.
///
///     meet all seeds → all without a cluster, my name is the first? → charter
///                    → somebody has a cluster → ask → a member, or a founder? → charter
///                                                ↑ └ not yet: ask again
///
/// A seed whose logs are not empty, because it was restored from a backup or served alone until now, brings the
/// cluster its history: then it writes the charter, whatever its name, and the others fill their logs from it.
/// There can be one such seed only, and it founds or stays alone: logs of one cluster would be corruption to another.
/// The exception is a restore in parts: every seed then has other shards of the same restore, and part 1 founds.
///
/// Listens to an interconnect of its own, which ends with it: whoever belongs to a cluster says so from the first word.
/// Threads: any.
class bootstrap final : public interconnect_listener {
 public:
  struct wishes {
    std::uint16_t shards = 16;
    std::uint16_t replicas = 3;
    std::size_t seeds = 3;      ///< this node included; 0: it joins a cluster that there is
    std::uint64_t cluster = 0;  ///< the new cluster's id, drawn
    frames::region_role region_role = frames::region_role::unknown;  ///< error `region_mismatch` if it differs
  };
  /// `net` must outlive it.
  bootstrap(node_hello self, interconnect& net, const wishes& wanted, note_handler notes);
  /// Stops `net`, whose thread may be about to call.
  ~bootstrap() override { net_.stop(); }

  /// Asks again; to be called now and then until outcome() is there.
  void tick();
  /// Errors: `cluster_mismatch` (what the config says is not what the cluster is), `not_a_member` (it has a log of its
  /// own), `histories_differ` (another seed has logs too), `log_not_empty` (the cluster's history is not this node's),
  /// `restore_parts_differ` (the seeds are not the parts of one restore).
  [[nodiscard]] std::optional<result<found_cluster>> outcome() const;
  /// For people: whom it waits for.
  [[nodiscard]] std::string waits_for() const;
  /// It has found the cluster, and an operator has to let it in.
  [[nodiscard]] bool waits_to_be_let_in() const;
  /// Those of `addresses` where no node has been met, its own not counted.
  [[nodiscard]] std::vector<std::string> missing(std::vector<std::string> addresses) const;

  result<void> admit(const node_hello& other) override;
  void on_link_up(const node_hello& to) override;
  void on_link_down(node_id to) override;
  void on_frame(node_id from, bytes frame, frame_credit credit = {}) override;

 private:
  using hellos_by_name = std::map<std::string, node_hello>;

  /// The linked nodes that are seeds of this one. Any other node may have dialed in, such as one that wants to join.
  [[nodiscard]] hellos_by_name seeds_met() const;
  void look();
  void found(const hellos_by_name& seeds);
  /// Errors: `restore_parts_differ`.
  [[nodiscard]] result<void> check_parts(const hellos_by_name& seeds) const;
  void refuse_other_history(const hellos_by_name& seeds);
  /// Nothing while it is to wait.
  [[nodiscard]] std::optional<result<found_cluster>> accept(frames::welcome given);
  /// What lets this node in, for people.
  [[nodiscard]] std::string way_in(const frames::welcome& given) const;

  const node_hello self_;
  interconnect& net_;
  const wishes wanted_;
  const note_handler notes_;
  mutable std::mutex mutex_;
  hellos_by_name met_;
  std::set<std::string> ways_told_;  ///< to whoever is to let it in; empty: it has not asked in vain
  std::optional<result<found_cluster>> outcome_;
};

}  // namespace bv::runtime
