#pragma once

#include <string>

#include "base/config/listen_address.hpp"
#include "base/config/table.hpp"

namespace bv::rpc {

/// The table `[rpc]`.
struct settings {
  bool enabled = true;  ///< on TCP; the Unix socket in the data folder is always there
  config::listen_address listen{"127.0.0.1", 9200};
  std::string certificate, key;  ///< PEM files
  bool insecure = false;
};
config::table table();

/// Where the node that has this data folder speaks RPC with its owner, whatever its config says.
inline std::string socket_of(const std::string& data_dir) { return data_dir + "/rpc.sock"; }

}  // namespace bv::rpc
