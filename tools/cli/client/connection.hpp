#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "protocols/rpc/node_client.hpp"
#include "tools/server/node/config/program.hpp"

namespace bv::tools {

struct connection_options {
  program of;           ///< by whose config the node of this machine is found
  std::string address;  ///< HOST:PORT, or the path of a socket; empty: usual_address()
  std::string principal = "dev";
  std::string token;  ///< instead of the principal
  bool tls = false;
  std::string authority;             ///< PEM file that the node's certificate is checked with; empty: the system's
  std::string tls_name;              ///< that is in the certificate; empty: the host of the address
  std::string token_file = {};       ///< contains the token, which other users could see on a command line
  bool refreshes_contracts = false;  ///< see rpc::remote_options
};

/// The node of a `bv dev` in the current directory. Otherwise the node on this machine that runs on the default config,
/// which the environment may change: its socket in its data folder, if it is there, else its port.
std::string usual_address(const program& of);

/// That of `bv login` if that is for this node, and nobody else is named; else the default one.
std::string usual_tenant(const connection_options& where);

/// Whether the connection uses a token, given or from `bv login`. The node then ignores `principal`.
bool uses_token(const connection_options& where);

/// Connects, likewise with the login. `tell` hears, in words for people, when the connection is lost and
/// when it is back, on a thread of the client's. Errors: as rpc::remote_client's; for a token file, those
/// of read_text_file() and `bad_parameter`.
result<std::unique_ptr<rpc::node_client>> connect_to(const connection_options& where,
                                                     std::function<void(std::string_view)> tell);

}  // namespace bv::tools
