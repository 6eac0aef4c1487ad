// Reduces a run to abstract states: descriptions without IDs, times or exact counts, so that two runs that do the same
// in a different order, or on other nodes, reach the same states.
//
// The product of everything observable would make almost every run new. The tracker therefore reports separate
// projections: the nodes in detail; each pair of consecutive events of an entity; each rejection; and each event and
// probe together with the coarse state of the cluster.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/observe/cluster_state.hpp"
#include "sim/observe/observation.hpp"
#include "sim/observe/run_feedback.hpp"
#include "sim/world/world.hpp"

namespace bv::sim {

/// Only reads the world. One thread.
class state_tracker {
 public:
  /// Both must outlive it.
  state_tracker(const topology& where, world& in) : where_(where), world_(in) {}

  /// States are reported from now on, with times relative to now.
  void begin();
  /// Reads the nodes. Not during a node's turn.
  void sample();
  void on_record(const observed_record& record);
  void on_probe(std::string_view name);
  /// Adds the rejections in `history`, and returns all states.
  [[nodiscard]] std::vector<reached_state> finish(const std::vector<operation>& history);

  // As of the last sample.
  [[nodiscard]] const cluster_state& cluster() const { return cluster_; }
  [[nodiscard]] const std::string& cluster_text() const { return cluster_text_; }
  [[nodiscard]] std::uint64_t key() const { return key_; }

 private:
  struct entity_progress {
    std::string saga;  ///< the name of its definition, if it is a saga
    std::uint32_t steps_done = 0;
    std::string last_event;
  };
  std::uint64_t note(const std::string& description, timestamp at);

  const topology& where_;
  world& world_;
  timestamp began_;  ///< 0 during setup
  cluster_state cluster_;
  std::string cluster_text_;
  std::uint64_t key_ = 0;
  std::map<std::pair<std::uint16_t, entity_key>, entity_progress> entities_;  ///< by system and key
  std::map<std::uint64_t, duration> first_reached_;
};

}  // namespace bv::sim
