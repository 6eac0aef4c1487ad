#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "protocols/http_client/client.hpp"
#include "tools/cli/dev/source_tree.hpp"
#include "tools/server/node/config/config.hpp"

namespace bv::tools::dev {

/// From the start of a handler's process until it calls serve() and listens.
inline constexpr std::chrono::seconds handler_start_timeout{20};

/// The handler that is built from the project's TypeScript files.
struct typescript_handler {
  std::string manifest;  ///< its file; empty if the handler has only aggregates
  std::string address_text;
  http_client::address address;
};

/// What `bv dev` needs of the config in the current directory.
struct dev_project {
  node_config config;
  source_scope scope;
  std::optional<typescript_handler> handler;
  std::optional<listen_address> http;
  bool uses_tls = false;
  std::vector<listen_address> other_listeners;  ///< those with a fixed port
};

/// Error `no_project`, with advice, unless the current directory has a project that this program can run.
result<void> check_directory();

/// Errors: `step_failed` with the config's problems as its message; `no_project` if it names no code.
result<dev_project> read_project(const program& platform);

/// Loads the Lua files, contracts and manifests as a node without stored data would. Error `step_failed`.
result<void> check_code(const program& platform, node_config config, const std::string& missing_data_dir);

}  // namespace bv::tools::dev
