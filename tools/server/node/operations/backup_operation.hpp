#pragma once

#include <boost/json/fwd.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocols/admin/operation.hpp"
#include "runtime/clock.hpp"
#include "runtime/log/log_cut.hpp"
#include "runtime/mirror/mirror_cut.hpp"
#include "storage/backup/manifest.hpp"
#include "storage/parts/gather_backup.hpp"
#include "storage/store.hpp"

namespace bv::runtime {
class log_source;
class node;
class shard_calls;
}  // namespace bv::runtime

namespace bv::storage {
struct log_source;
}

namespace bv::tools {

/// Of a log that is replicated.
struct replicated_log {
  std::uint16_t shards = 0;
  /// As runtime::node's.
  std::function<void(duration at_most, std::function<void(result<void>)> done)> level;
  std::function<void(std::function<void(result<runtime::log_cut>)> done)> close_time;
  std::function<runtime::log_cut()> closed_cut;
  /// The names of the node's subscriptions.
  std::function<std::vector<std::string>()> subscriptions;
  /// Set only on a follower region's node: the applied cut, at which a backup ends.
  std::function<runtime::mirror_cut()> mirrored_cut = {};
  std::function<bool()> is_disk_full = [] { return false; };
  /// Set in a cluster, where the node may lack shards.
  runtime::log_source* source = nullptr;
  runtime::shard_calls* calls = nullptr;
  std::function<std::uint64_t()> epoch = [] { return std::uint64_t{0}; };  ///< of the event log
  storage::gather_options gather = {};                                     ///< for a backup that needs other nodes
  std::string cluster_id = {};                                             ///< empty if the node is no cluster's member
};

/// The node must outlive the result.
replicated_log replicated_log_of(runtime::node& node);

/// How long a backup waits until its node has everything that the cluster had committed when it was asked for.
constexpr duration level_in = std::chrono::seconds{60};

enum class backup_target : std::uint8_t {
  outside_data_dir,
  anywhere,  ///< for a backup that is uploaded and then deleted
};

/// The region of the node that makes a backup.
struct backup_region {
  std::string name = {};  ///< empty: none
  bool is_primary = false;
};

/// `backup`: {"to": "/an/absolute/folder", "rate_mb": 50, "as_is": true}. The rate, in 10^6 bytes a second, may be left out. Progress:
/// {"doing", "done_bytes", "total_bytes"}; the result is summary_of() with the folder. Everything must outlive it.
///
/// In a cluster the backup is a consistent cut with everything that any node had acknowledged when it was requested.
/// With `as_is`, for a node without a quorum, it has everything that this node knows to be committed, and records the
/// latest cut that the node knows. A full disk implies `as_is`, except for an upload; the result then has "as_is".
/// On a quarantined node, `as_is` also includes the batches that it has stored but does not know to be committed.
/// A node that lacks shards reads them from their replicas, and fails with `shard_unavailable` if it reaches none.
/// In a follower region it is always the node's applied cut. Errors: `bad_arguments`,
/// `backup_inside_data_dir` (invalid), `not_level` (unavailable), and those of storage::back_up().
std::unique_ptr<admin::operation> make_backup_operation(const storage::store& store, std::string data_dir,
                                                        std::optional<replicated_log> replicated,
                                                        const runtime::clock& time,
                                                        backup_target target = backup_target::outside_data_dir,
                                                        backup_region region = {});

/// For incremental backups. A single node needs `replicated` too, for its closed time. The references must outlive it.
storage::log_source log_source_of(const storage::store& store, std::shared_ptr<const storage::file_cipher> cipher,
                                  const std::string& data_dir, replicated_log replicated, const runtime::clock& time,
                                  std::function<backup_region()> region);

/// What people and scripts want to know of a backup: when it was
/// made, by what, how much is in it, and the cursor of its end.
boost::json::object summary_of(const storage::backup_manifest& backup);

}  // namespace bv::tools
