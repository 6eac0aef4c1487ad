#include "tools/cli/client/connection.hpp"

#include <cstdlib>
#include <filesystem>

#include "base/text/text_file.hpp"
#include "protocols/rpc/client/remote_client.hpp"
#include "protocols/rpc/server/settings.hpp"
#include "tools/cli/client/dev_marker.hpp"
#include "tools/cli/client/login.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/own_environment.hpp"

namespace bv::tools {

std::string usual_address(const program& of) {
  if (std::getenv("BV_NODE_DATA_DIR") == nullptr)
    if (auto socket = dev_marker::find_socket()) return *std::move(socket);
  const auto config = load_config({}, own_environment(), of);
  if (!config) return "127.0.0.1:9200";
  std::error_code absent;
  const auto socket = std::filesystem::absolute(rpc::socket_of(config->node.data_dir), absent);
  return std::filesystem::is_socket(socket, absent) ? socket.string() : to_text(config->of<rpc::settings>().listen);
}

namespace {

/// As the RPC client wants it: a socket's path has a slash, HOST:PORT has none.
result<std::string> rpc_address(const std::string& address) {
  const bool is_path = address.find('/') != address.npos && address.find("://") == address.npos;
  if (is_path && config::parse_address(address.substr(0, address.find('/'))))
    return failure(error_kind::invalid, "bad_address", "--connect: remove everything after the port: " + address);
  if (is_path) return "unix:" + address;
  if (auto host = config::parse_address(address); !host)
    return failure(
        error_kind::invalid, "bad_address",
        "--connect: " + host.error().message +
            ". Use the node's RPC port (9200 by default), not its HTTP port, or the path of a node's socket");
  return address;
}

/// Where the node of this machine is, the environment may say: if that can't be read, another node would be asked.
result<void> check_environment(const program& of) {
  const auto config = load_config({}, own_environment(), of);
  if (config) return {};
  for (const auto& problem : config.error())
    if (problem.context == "BV_NODE_DATA_DIR" || problem.context == "BV_RPC_LISTEN") return failure(problem);
  return {};
}

bool names_token(const connection_options& where) { return !where.token.empty() || !where.token_file.empty(); }

result<std::string> named_token(const connection_options& where) {
  constexpr std::size_t token_file_bytes_max = std::size_t{64} << 10;
  if (where.token_file.empty()) return where.token;
  BV_ASSIGN(auto token, read_text_file(where.token_file, token_file_bytes_max));
  token.erase(token.find_last_not_of(" \t\n") + 1);
  if (token.empty()) return failure(error_kind::invalid, "bad_parameter", "the file is empty", "--token-file");
  return token;
}

result<std::optional<kept_login>> login_of(const connection_options& where) {
  if (names_token(where) || where.principal != connection_options().principal) return std::nullopt;
  return login_for(where.address);
}

}  // namespace

std::string usual_tenant(const connection_options& where) {
  const auto login = login_of(where).value_or(std::nullopt);
  return login ? login->tenant : std::string(entity_key::default_tenant);
}

bool uses_token(const connection_options& where) {
  return names_token(where) || login_of(where).value_or(std::nullopt).has_value();
}

result<std::unique_ptr<rpc::node_client>> connect_to(const connection_options& where,
                                                     std::function<void(std::string_view)> tell) {
  if (where.address.empty()) BV_TRY(check_environment(where.of));
  const auto address = where.address.empty() ? usual_address(where.of) : where.address;
  BV_ASSIGN(const auto place, rpc_address(address));
  BV_ASSIGN(const auto login, login_of(where));
  BV_ASSIGN(const auto named, named_token(where));
  const auto token = login ? login->token : named;
  rpc::remote_options how{.principal = token.empty() ? where.principal : "", .token = token};
  how.refreshes_contracts = where.refreshes_contracts;
  if (where.tls || !where.authority.empty() || !where.tls_name.empty())
    how.tls = {.authority = where.authority, .name = where.tls_name};
  // Told once for each loss, however often the client tries.
  how.on_news = [tell = std::move(tell), address, connected = true](const rpc::connection_news& news) mutable {
    if (std::exchange(connected, news.connected) == news.connected) return;
    tell(news.connected ? "reconnected to " + address
                        : "no connection to " + address + ": " + news.why.message + "; trying again");
  };
  auto client = rpc::remote_client::connect(place, std::move(how));
  if (client) return *std::move(client);
  if (client.error().code != "node_unreachable" || place.starts_with("unix:")) return failure(client.error());
  if (address == usual_address(where.of))
    client.error().message += "; no node is at the default address " + address +
                              ": start one, change to the directory of `bv dev`, or name another with --connect";
  else  // An HTTP port accepts the connection and then does not respond.
    client.error().message += "; --connect takes the node's RPC port (9200 by default), not its HTTP port";
  return failure(client.error());
}

}  // namespace bv::tools
