// The outbox is the log of a follower's local cluster. An event is stored there under its own entity and ordinal, so
// receipts and command IDs work as they do on the primary. The entity `bv_outbox/progress` records what has been imported.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/entities/aggregate.hpp"
#include "runtime/region/merge/import_record.hpp"
#include "storage/types.hpp"

namespace bv::runtime::region {

/// The local cluster has one shard.
inline constexpr storage::shard_id outbox_shard{0};

using type_list = std::vector<std::shared_ptr<const aggregate_type>>;

/// The types that have a `$Bv.mergeable` command, and whose handlers run in this process.
type_list mergeable_types(const type_list& all);

/// The aggregates of the local cluster: `bv_outbox`, and for each mergeable type one that only stores decided events.
type_list outbox_types(const type_list& mergeable);

const entity_key& outbox_progress_key();

/// The `correlation` of an outbox record also says what its decision has seen.
struct outbox_correlation {
  timestamp mirror_time;    ///< of the cut that the deciding node had applied
  std::string correlation;  ///< of the command
};
std::string format_outbox_correlation(const outbox_correlation& parts);
/// Nothing for any other record of the local cluster.
std::optional<outbox_correlation> parse_outbox_correlation(std::string_view text);

}  // namespace bv::runtime::region
