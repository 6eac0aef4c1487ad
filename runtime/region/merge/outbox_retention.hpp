#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

#include "runtime/log/projection.hpp"
#include "runtime/log/retention.hpp"
#include "runtime/region/merge/outbox_types.hpp"

namespace bv::runtime::region {

/// The retention of one node's outbox. It is a read model without rows, because only a read model can hold events back
/// on each node separately. A node must keep a record until its own mirror has the import: a promotion may use that
/// mirror's cut. Threads: any.
class outbox_retention final : public projection {
 public:
  /// A record gets its entity's state after this period, and is dropped after another. A shorter `[retention] way_back`
  /// replaces it, down to `period_min`.
  static constexpr duration period_max = std::chrono::minutes{10};
  static constexpr duration period_min = std::chrono::seconds{1};

  /// `types` are those of outbox_types().
  explicit outbox_retention(const type_list& types);

  [[nodiscard]] retention_options options(duration way_back) const;
  /// Lets retention drop the records up to this position of the local log.
  void release(const log_cursor& through);

  [[nodiscard]] std::string name() const override { return "bv_outbox"; }
  [[nodiscard]] std::uint32_t revision() const override { return 1; }
  [[nodiscard]] std::vector<event_interest> interests() const override;
  [[nodiscard]] event_order order() const override { return event_order::per_entity; }
  [[nodiscard]] bool tolerates_retention() const override { return true; }
  result<void> apply(const logged_event& /*event*/, projection_rows& /*rows*/) const override { return {}; }
  [[nodiscard]] bool holds_events() const override { return true; }
  result<std::vector<retention_hold>> holds(const projection_view& view, timestamp now) const override;

 private:
  std::vector<event_interest> held_;
  mutable std::mutex mutex_;
  log_cursor released_{{storage::event_offset{}}};
};

}  // namespace bv::runtime::region
