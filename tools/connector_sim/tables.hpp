#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/plan/playbook.hpp"

namespace bv::connector_sim {

struct broker_faults {
  std::uint32_t outage_percent = 0;  ///< of the chaos phase
  duration outage_max{};
  std::uint32_t lost_ack_percent = 0;
};

/// `[[broker_sink]]`: an outgoing connector for the events of all carts.
struct sink_table {
  std::string name;
  broker_faults faults;
  std::size_t window = 0;
  bool keeps_order = true;
  std::uint32_t retry_percent = 0, reject_percent = 0;
  bool is_database = false;
  std::uint32_t restore_percent = 0;
  duration replay_after{};  ///< from the start of the workload; 0 for no replay

  [[nodiscard]] std::string id() const { return "sink." + name; }
};

/// `[[broker_source]]`: an incoming connector with carts of its own. Each valid record adds one version to its cart.
struct source_table {
  std::string name;
  broker_faults faults;
  std::uint32_t window = 0, carts = 0, records_per_cart = 0, partitions = 0;
  std::uint32_t invalid_percent = 0, rebalance_percent = 0;

  [[nodiscard]] std::string id() const { return "source." + name; }
  /// "cart/NAME.1" for number 0.
  [[nodiscard]] std::string cart(std::uint32_t number) const {
    return "cart/" + name + "." + std::to_string(number + 1);
  }
};

/// The correlation ID of the record that must produce this version of a cart.
std::string correlation_of(std::string_view cart, std::uint64_t version);

std::vector<sim::prop_kind> table_kinds();
std::vector<error> check_tables(const sim::plan& plan);
std::vector<sink_table> sinks_of(const sim::plan& plan);
std::vector<source_table> sources_of(const sim::plan& plan);

}  // namespace bv::connector_sim
