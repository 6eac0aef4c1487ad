#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "protocols/connector/sink.hpp"
#include "tools/connector_sim/broker.hpp"

namespace bv::connector_sim {

/// A database that stores a connector's position together with its events. It checks each transaction as it commits.
class sink_database {
 public:
  /// `env` and `server` must outlive it.
  sink_database(const sim::workload_environment& env, broker& server, std::uint32_t restore_percent)
      : env_(env), server_(server), restore_percent_(restore_percent) {}

  std::unique_ptr<connector::sink> connect(std::function<void()> wake);
  /// It has the entity's versions from 1 to this.
  [[nodiscard]] std::uint64_t last_version(const std::string& entity) const;

 private:
  class session;
  struct contents {
    connector::sink_position position;
    std::map<std::string, std::uint64_t> versions;
  };
  struct transaction {
    connector::sink_position expected, position;
    std::vector<std::pair<std::string, std::uint64_t>> rows = {};  ///< entity and version
  };

  /// False if the database has another position.
  bool apply(const transaction& changes);

  const sim::workload_environment& env_;
  broker& server_;
  const std::uint32_t restore_percent_;
  contents current_, backup_;
};

}  // namespace bv::connector_sim
