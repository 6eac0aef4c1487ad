#pragma once

#include <functional>
#include <string>

#include "protocols/command_line/subcommand.hpp"
#include "protocols/rpc/node_client.hpp"

#include "tools/cli/bv/invocation.hpp"

namespace CLI {
class App;
}

/// What the commands share that ask a node something and end.
namespace bv::tools {

struct connection_options;

/// Which node, and who asks: --connect, --user, --token, --tls, --ca.
void add_connection_options(CLI::App& to, connection_options& where);

/// For the values of --tenant, --timeout and --json.
client_manner manner_of_client(const connection_options& where, const std::string& tenant, double timeout_s, bool json);

using client_action = std::function<result<void>(rpc::node_client&, const client_manner&)>;
/// A command with the options that all of them have. If it is asked for it is put into `call`, which returns the exit code.
CLI::App* add_client(CLI::App& to, const std::string& name, const char* about, invocation& call, client_action act);

}  // namespace bv::tools
