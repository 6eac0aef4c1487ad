#pragma once

#include <functional>
#include <string>

#include "sim/run/workload.hpp"
#include "tools/connector_sim/tables.hpp"

namespace bv::connector_sim {

/// The outages, random choices and trace of one simulated broker. Its faults end with the chaos phase. It is made when
/// the scenario starts, and must live until the run ends.
class broker {
 public:
  broker(const sim::workload_environment& env, std::string name, broker_faults faults);
  broker(const broker&) = delete;
  broker& operator=(const broker&) = delete;

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] bool is_up() const { return up_; }
  /// A connection does not survive a change of this number.
  [[nodiscard]] std::uint64_t outages() const { return outages_; }

  /// Always false after the chaos phase.
  bool fault_occurs(std::uint32_t percent);
  bool loses_ack() { return fault_occurs(faults_.lost_ack_percent); }
  runtime::random_source& random() { return random_; }

  /// Runs `action` after a delay that is usually short, and sometimes longer than a progress report takes.
  void after_latency(std::function<void()> action);
  void note(std::string_view text) const;

 private:
  void plan_outage();

  sim::event_heap& time_;
  sim::trace& trace_;
  const std::string name_;
  const broker_faults faults_;
  const timestamp faults_end_;
  runtime::random_source random_;
  bool up_ = true;
  std::uint64_t outages_ = 0;
};

}  // namespace bv::connector_sim
