#pragma once

#include <memory>
#include <set>

#include "base/schema/cluster/resumptions.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/log/projection.hpp"

/// Operators' requests to resume a stopped read model. They are events, so that every node and every rebuild skips the
/// same events, and backups contain them.
namespace bv::runtime::resumptions {

entity_key key(std::string_view read_model);
std::unique_ptr<aggregate_type> make_type();

/// Follows the requests for one read model.
class reader {
 public:
  reader(event_log& log, std::string_view read_model) : log_(log), key_(key(read_model)) {}

  /// Reads the requests that were committed since the last call, and returns whether there were any.
  result<bool> read();
  [[nodiscard]] bool skips(const event_position& event) const { return skipped_.contains(event); }

 private:
  event_log& log_;
  const entity_key key_;
  std::uint64_t version_ = 0, reported_version_ = 0;
  std::set<event_position> skipped_;
};

}  // namespace bv::runtime::resumptions
