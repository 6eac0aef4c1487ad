#include "tools/cli/dev/dev_server.hpp"

#include <netdb.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <string_view>

#include "protocols/local/socket_path.hpp"

namespace bv::tools::dev {
namespace {

constexpr std::chrono::seconds node_stop_timeout{15}, handler_stop_timeout{2};

void relay_line(std::string_view line) { std::fwrite(line.data(), 1, line.size(), stderr); }

/// Omits the lines that every start and stop would repeat.
void relay_node_line(std::string_view line) {
  const auto rest = line.substr(line.find(' ') + 1);  // after the time
  constexpr std::array routine{"info node: ", "info http: serving", "info rpc: listening",
                               "info access: auth mode dev"};
  if (line.find(": some contract elements have no $Bv.scope") != line.npos) return;
  if (std::ranges::none_of(routine, [&](const char* start) { return rest.starts_with(start); })) relay_line(line);
}

bool accepts_connection(const sockaddr* address, socklen_t size) {
  const owned_descriptor probe(::socket(address->sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  constexpr timeval timeout{.tv_sec = 1, .tv_usec = 0};
  ::setsockopt(probe.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  return ::connect(probe.get(), address, size) == 0;
}

bool is_listening(const http_client::address& address, const std::string& directory) {
  if (!address.socket.empty()) {
    const auto path = local::socket_path::of((std::filesystem::path(directory) / address.socket).string());
    sockaddr_un local{.sun_family = AF_UNIX, .sun_path = {}};
    if (path) path->name().copy(local.sun_path, sizeof local.sun_path - 1);
    return path && accepts_connection(reinterpret_cast<const sockaddr*>(&local), sizeof local);
  }
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.host.c_str(), address.port.c_str(), &hints, &found) != 0) return false;
  bool accepted = false;
  for (const auto* entry = found; entry && !accepted; entry = entry->ai_next)
    accepted = accepts_connection(entry->ai_addr, entry->ai_addrlen);
  ::freeaddrinfo(found);
  return accepted;
}

/// Receives a node's sd_notify(3) messages. Returns the value for NOTIFY_SOCKET.
result<std::string> open_notify_socket(owned_descriptor& socket) {
  socket.reset(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  // Without a name, the kernel chooses an abstract one.
  if (::bind(socket.get(), generic, sizeof address.sun_family) != 0 || ::getsockname(socket.get(), generic, &size) != 0)
    return failure(error_kind::internal, "no_process", std::string("cannot create a socket: ") + std::strerror(errno));
  return "@" + std::string(address.sun_path + 1, size - offsetof(sockaddr_un, sun_path) - 1);
}

}  // namespace

std::string code_version::http_address() const {
  if (!project.http) return {};
  return to_text(listen_address{project.http->host, sockets.at(to_text(*project.http))->port()});
}

result<listening_sockets> open_sockets(const dev_project& project, const listening_sockets& open) {
  auto addresses = project.other_listeners;
  if (project.http) addresses.push_back(*project.http);
  listening_sockets sockets;
  for (const auto& address : addresses) {
    const auto text = to_text(address);
    if (const auto found = open.find(text); found != open.end()) {
      sockets.insert(*found);
      continue;
    }
    auto socket = edge::listening_socket::open(text);
    if (!socket)
      return failure(error_kind::unavailable, socket.error().code,
                     socket.error().message + "; stop the program that uses it, or change `listen` in node.toml");
    sockets[text] = std::make_shared<edge::listening_socket>(*std::move(socket));
  }
  return sockets;
}

result<void> dev_server::start_handler(const code_version& version, const std::string& directory) {
  const auto& handler = *version.project.handler;
  const auto listens = [&] { return is_listening(handler.address, directory); };
  if (listens())
    return failure(error_kind::conflict, "handler_address_taken",
                   "another program listens on the handler's address " + handler.address_text +
                       ": stop it, or change the address in node.toml and in serve()");
  BV_ASSIGN(handler_,
            observed_process::start(
                {.program = "node", .arguments = {"--enable-source-maps", version.main_module}, .folder = directory},
                relay_line));
  auto started = handler_->wait_for("the handler", listens, handler_start_timeout);
  if (!started && started.error().code == "timeout")
    started.error().message += " to listen on " + handler.address_text + "; serve() must use the address in node.toml";
  return started;
}

result<void> dev_server::start_node(const code_version& version, const std::string& directory) {
  owned_descriptor notifications;
  BV_ASSIGN(const auto notify_socket, open_notify_socket(notifications));
  processes::launch launch{.arguments = {"node", "--config", config_file}, .folder = directory};
  std::string numbers;
  for (const auto& [address, socket] : version.sockets) {
    launch.inherited.push_back(socket->get());
    numbers += std::to_string(socket->get()) + " ";
  }
  launch.variables = {{"NOTIFY_SOCKET", notify_socket}, {edge::inherited_sockets_variable, numbers}};
  if (version.project.http && version.project.http->port == 0)
    launch.variables.emplace_back("BV_HTTP_LISTEN", version.http_address());
  BV_ASSIGN(node_, observed_process::start(std::move(launch), relay_node_line));

  auto started = node_->wait_for("the node", [&] {
    std::array<char, 2048> message{};
    while (::recv(notifications.get(), message.data(), message.size() - 1, 0) > 0)
      if (std::string_view(std::exchange(message, {}).data()) == "READY=1") return true;
    return false;
  });
  if (started) return started;
  const auto output = node_->take_output();
  for (const char* code : {"schema_incompatible", "contract_changed"})
    if (output.find(code) != output.npos)
      return failure(
          error_kind::conflict, "stored_data_conflict",
          "the change does not fit the stored data: correct it, or stop `bv dev` and delete the directory `" +
              version.project.scope.data_dir.string() + "` to start again with no data");
  return started;
}

result<std::unique_ptr<dev_server>> dev_server::start(const code_version& version, const std::string& directory) {
  std::unique_ptr<dev_server> server(new dev_server());
  if (version.project.handler) BV_TRY(server->start_handler(version, directory));
  BV_TRY(server->start_node(version, directory));
  return server;
}

dev_server::~dev_server() {
  if (node_) node_->stop(node_stop_timeout);
  if (handler_) handler_->stop(handler_stop_timeout);
}

result<void> dev_server::check_running() {
  if (const auto end = node_->wait({}))
    return failure(error_kind::unavailable, "process_ended", "the node " + describe(*end));
  if (const auto end = handler_ ? handler_->wait({}) : std::nullopt)
    return failure(error_kind::unavailable, "process_ended", "the handler " + describe(*end));
  return {};
}

}  // namespace bv::tools::dev
