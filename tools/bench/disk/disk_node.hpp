#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "base/result.hpp"
#include "runtime/random.hpp"
#include "tools/server/processes/process_cluster.hpp"

namespace bv::bench {

/// Repeats a request until `is_done` accepts the whole response. Error `check_failed` after a minute.
result<void> poll_until(std::uint16_t port, const std::string& request,
                        const std::function<bool(std::string_view)>& is_done);

/// Rewrites both databases of a stopped node without their garbage, and returns their size.
result<std::uint64_t> compact_data_dir(const std::string& data_dir, std::uint16_t shards);

/// A single node process with 16 shards, whose data directory is measured.
class disk_node {
 public:
  /// Returns when it is ready. `tables` are added to its config file.
  static result<disk_node> start(const std::string& folder, std::string tables, bool has_sample_data = false);

  processes::node_process& process() { return nodes_[0]; }
  std::uint16_t port() { return process().place().http_port; }
  result<void> stop();
  result<void> restart();

  /// The size of the files below `part` of the data directory. Empty: all of it.
  std::uint64_t file_bytes(const std::string& part);
  result<std::uint64_t> stop_and_compact();

  /// Sends requests 0 to `count` - 1, `connections` at a time. Error `check_failed` if a response is not 2xx.
  result<void> send(std::uint64_t count, std::uint32_t connections,
                    const std::function<std::string(std::uint64_t number)>& request);
  result<void> poll(const std::string& request, const std::function<bool(std::string_view)>& is_done) {
    return poll_until(port(), request, is_done);
  }

 private:
  explicit disk_node(processes::process_cluster nodes) : nodes_(std::move(nodes)) {}

  processes::process_cluster nodes_;
};

/// In the form of a UUID.
std::string random_uuid(runtime::random_source& random);

}  // namespace bv::bench
