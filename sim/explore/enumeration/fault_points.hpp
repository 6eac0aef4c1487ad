#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/observe/observation.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim::explorer {

/// An event, a call or a client's request that a run had. A run of the same plan has it again, so a fault can be aimed at it.
struct fault_point {
  std::string label;  ///< the same for equivalent points of different runs
  duration at{};      ///< counted as trigger::at is
  std::string run;    ///< a saga run that could be cancelled at that moment, or empty

  // Of an event.
  std::string event = {}, entity_id = {};
  std::uint32_t nth = 1;
  std::uint16_t shard = 0;
  bool ends_timer = false;  ///< its entity is no saga, and had a timer that was due

  // Of a call to a scripted service.
  std::string service = {}, call_id = {}, method = {}, path = {};
  bool may_fail = false;  ///< a correct saga is not parked if the call fails for good

  // Of a request.
  std::string client = {};
  std::uint32_t step = 0;     ///< its index in that client's script
  bool was_rejected = false;  ///< with a code that a later attempt need not get; other rejections are no points

  [[nodiscard]] bool is_event() const { return !event.empty(); }
  [[nodiscard]] bool is_request() const { return !client.empty(); }
  [[nodiscard]] bool is_call() const { return !service.empty(); }
};

struct fault_points {
  std::vector<fault_point> points;  ///< the first and the last of each label
  /// The timers that the run has set, and the limits of its plan. Descending, and without any that are close together.
  std::vector<duration> timeouts;
};

/// `began` is the time at which the run's scenario started. Points after its chaos phase are left out.
fault_points find_fault_points(const plan& what, const observations& seen, timestamp began, duration chaos);

}  // namespace bv::sim::explorer
