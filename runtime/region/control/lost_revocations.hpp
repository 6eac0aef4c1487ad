// A failover must not undo an erasure or a revocation unnoticed. The old primary has also destroyed an erased user's key
// in its key file, so without a repetition the regions would disagree about that user.
#pragma once

#include <functional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "runtime/entities/aggregate.hpp"
#include "runtime/region/merge/import_record.hpp"
#include "storage/batch.hpp"

namespace bv::runtime::region {

/// Finds the erasures and revocations of a lost tail. Those that no later command can reverse are repeated on the new
/// primary. The others, such as a suspension, could override a later decision, so they are left to the operator.
class lost_revocations {
 public:
  struct outcome {
    bool repeated = false;
    std::vector<std::string> to_repeat;  ///< `ENTITY EVENT`, followed by a command line if there is one
  };

  /// Call it for every record past the cut, in the order of each shard.
  outcome add(const aggregate_type& aggregate, const entity_key& entity, const storage::record_view& record,
              std::span<const storage::event_view> events);
  /// For add_to_backlog().
  std::vector<import_record> take() { return std::move(records_); }

 private:
  std::vector<import_record> records_;
  std::set<std::string, std::less<>> lost_entities_;  ///< the new primary does not have them
};

}  // namespace bv::runtime::region
