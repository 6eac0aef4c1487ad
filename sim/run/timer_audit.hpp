#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/entities/aggregate.hpp"
#include "sagas/engine/domain_list.hpp"
#include "sim/observe/observation.hpp"

namespace bv::sim {

/// Works out when each entity wants to be woken, by replaying its events through its own aggregate. It needs no
/// knowledge of the domain, and does not rely on what the runtime has registered.
class timer_audit {
 public:
  /// How late a timer may be on a healthy node. Longer than the runtime's longest back-off.
  static constexpr duration delay_max = std::chrono::seconds{90};

  /// No fault has been active since `healthy_since`. No node's clock is more than `clock_lag` behind.
  timer_audit(const domain_list& hosted, timestamp healthy_since, duration clock_lag);

  /// Records must come in commit order.
  void add(const observed_record& record);
  /// Whether a timer that was due by `due_by` is still pending.
  [[nodiscard]] bool pending(timestamp due_by) const;
  /// A message for each timer that was, or is by `now`, later than delay_max.
  [[nodiscard]] std::vector<std::string> late(timestamp now) const;

 private:
  using entity_id = std::pair<std::uint16_t, entity_key>;
  struct entity_timer {
    std::unique_ptr<runtime::entity_state> state;
    timestamp due, set_at;
  };
  void check(const entity_id& id, const entity_timer& timer, timestamp now, std::vector<std::string>& messages) const;

  const timestamp healthy_since_;
  const duration clock_lag_;
  std::map<std::string_view, const runtime::aggregate_type*> types_;
  std::map<entity_id, entity_timer> entities_;
  std::vector<std::string> fired_late_;
};

}  // namespace bv::sim
