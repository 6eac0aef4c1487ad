#pragma once

#include <map>
#include <memory>
#include <string>

#include "protocols/edge/listening_socket.hpp"
#include "tools/cli/dev/dev_project.hpp"
#include "tools/cli/dev/observed_process.hpp"

namespace bv::tools::dev {

/// By the address in the config. `bv dev` owns them and each node inherits them, so during a reload new connections
/// wait in the kernel's queue.
using listening_sockets = std::map<std::string, std::shared_ptr<edge::listening_socket>>;

/// A state of the project that has been built and loaded.
struct code_version {
  dev_project project;
  source_stamps stamps;
  source_snapshot snapshot;
  std::string main_module;  ///< of the handler, if there is one
  listening_sockets sockets;

  /// With the port that was chosen for port 0. Empty if HTTP is off.
  [[nodiscard]] std::string http_address() const;
};

/// Reuses those of `open` that the project still has. Error `listen_failed`.
result<listening_sockets> open_sockets(const dev_project& project, const listening_sockets& open);

/// The node of one version, and its handler. Their output goes to this process's.
class dev_server {
 public:
  /// Returns when the node is ready. `directory`: empty for the current one. Errors: `stored_data_conflict` if the
  /// code does not fit the stored data, `handler_address_taken`, and those of observed_process.
  static result<std::unique_ptr<dev_server>> start(const code_version& version, const std::string& directory);
  /// Lets the node finish its requests, and then stops the handler.
  ~dev_server();

  /// Error `process_ended` if one of the processes has ended.
  result<void> check_running();

 private:
  dev_server() = default;
  result<void> start_handler(const code_version& version, const std::string& directory);
  result<void> start_node(const code_version& version, const std::string& directory);

  std::unique_ptr<observed_process> handler_, node_;
};

}  // namespace bv::tools::dev
