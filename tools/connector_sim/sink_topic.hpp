#pragma once

#include <map>
#include <set>
#include <string>

#include "protocols/connector/registry.hpp"
#include "tools/connector_sim/broker.hpp"
#include "tools/connector_sim/sink_database.hpp"

namespace bv::connector_sim {

/// The broker of an outgoing connector. It checks each message as it arrives.
class sink_topic {
 public:
  sink_topic(const sim::workload_environment& env, sink_table table);

  [[nodiscard]] std::string id() const { return table_.id(); }
  [[nodiscard]] duration replay_after() const { return table_.replay_after; }
  void expect_replay() { database_.expect_replay(); }
  /// What the config file of that node would declare.
  connector::outgoing_declaration declaration(const std::string& node);
  /// The first of the entity's versions 1 to `last_version` that has not been stored; 0 if there is none.
  [[nodiscard]] std::uint64_t first_missing(const std::string& entity, std::uint64_t last_version) const;

 private:
  class session;
  struct received_message {
    std::string id, entity, body;
    std::uint64_t version = 0;
  };
  struct entity_log {
    std::set<std::uint64_t> stored;
    std::set<std::uint64_t> may_be_late;  ///< later versions may overtake these, because the broker has rejected them
    std::map<std::uint64_t, received_message> first_copies;
  };

  connector::verdict receive(const received_message& message);
  void check_identity(const received_message& message, entity_log& log);

  const sim::workload_environment& env_;
  const sink_table table_;
  broker broker_;
  sink_database database_{env_, broker_, table_.restore_percent};  ///< replaces the topic if the table says so
  std::map<std::string, entity_log> entities_;
  std::set<std::string> ids_;
};

}  // namespace bv::connector_sim
