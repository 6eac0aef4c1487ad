#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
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
  /// The first of the entity's versions that it lacks, or that a replay has yet to replace.
  [[nodiscard]] std::uint64_t first_missing(const std::string& entity) const;
  /// Every present row must be written again, and any row may be. Only the first call counts.
  void expect_replay();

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
  bool expects_replay_ = false;
  std::set<std::pair<std::string, std::uint64_t>> outdated_rows_;
};

}  // namespace bv::connector_sim
