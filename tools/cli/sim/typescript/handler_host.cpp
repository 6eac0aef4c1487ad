#include "tools/cli/sim/typescript/handler_host.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <random>
#include <string_view>

#include "tools/cli/dev/dev_project.hpp"

namespace bv::tools {
namespace sdk {
std::string_view handler_host_script();  // handler_host.cjs
}

namespace {

/// Until the end of a process or worker is known, after it has closed its sockets.
constexpr std::chrono::milliseconds handler_end_timeout{2000};

tl::unexpected<error> handler_problem(std::string message, error_kind kind = error_kind::unavailable) {
  return failure(kind, "handler_failed", std::move(message));
}

/// Opens a socket and calls `attach`, which is bind() or connect(), with that abstract address.
bool open_abstract_socket(dev::owned_descriptor& socket, const std::string& name, decltype(::connect)* attach) {
  sockaddr_un address{.sun_family = AF_UNIX};
  const auto size = offsetof(sockaddr_un, sun_path) + 1 + name.copy(&address.sun_path[1], sizeof address.sun_path - 1);
  socket.reset(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  return attach(socket.get(), reinterpret_cast<const sockaddr*>(&address), static_cast<socklen_t>(size)) == 0;
}

/// Reads up to the next NUL. The error has the kind `timeout` if the peer is silent for that long.
result<std::string> receive_message(const dev::owned_descriptor& socket, std::chrono::milliseconds timeout) {
  std::string message;
  std::array<char, 16384> buffer;  // NOLINT(cppcoreguidelines-pro-type-member-init): read() fills it
  while (!message.ends_with('\0')) {
    pollfd readable{socket.get(), POLLIN, 0};
    const int ready = ::poll(&readable, 1, static_cast<int>(timeout.count()));
    if (ready == 0)
      return handler_problem("it did not respond within " + std::to_string(timeout.count()) + " ms",
                             error_kind::timeout);
    const auto count = ready < 0 ? -1 : ::read(socket.get(), buffer.data(), buffer.size());
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return handler_problem("its process has ended");
    message.append(buffer.data(), static_cast<std::size_t>(count));
  }
  message.pop_back();
  return message;
}

}  // namespace

handler_host::handler_host(std::chrono::milliseconds call_timeout)
    : call_timeout_(call_timeout),
      address_("bv-sim-" + std::to_string(::getpid()) + "-" + std::to_string(std::random_device()())) {}

result<std::shared_ptr<handler_host>> handler_host::start(std::chrono::milliseconds call_timeout) {
  std::shared_ptr<handler_host> host(new handler_host(call_timeout));
  dev::owned_descriptor listener;
  if (!open_abstract_socket(listener, host->address_, ::bind) || ::listen(listener.get(), SOMAXCONN) != 0)
    return failure(error_kind::internal, "no_process", std::string("cannot open a socket: ") + std::strerror(errno));
  BV_ASSIGN(host->process_,
            processes::child_process::start({.program = "node",
                                             .arguments = {"--eval", std::string(sdk::handler_host_script()),
                                                           std::to_string(listener.get()), host->address_},
                                             .inherited = {listener.get()}}));
  listener.reset();
  if (const auto leased = host->lease_worker(); !leased)
    return failure(error_kind::unavailable, "handler_not_started",
                   "the handler does not start: " + leased.error().message);
  // The first run gets this worker.
  host->worker_.reset();
  host->lease_.reset();
  return host;
}

result<void> handler_host::lease_worker() {
  if (!open_abstract_socket(lease_, address_, ::connect)) return handler_problem("its process has ended");
  auto message = receive_message(lease_, dev::handler_start_timeout);
  if (!message && message.error().kind == error_kind::timeout)
    message.error().message += "; it must call serve() of an SDK that this version has generated";
  if (!message) return failure(message.error());
  // A worker may end right after it has become ready.
  if (const auto cause = message->rfind('\0') + 1; cause > 0 || !message->starts_with(address_))
    return handler_problem(message->substr(cause));
  // Node.js 20 pads the address with NULs, and later versions do not.
  for (const auto& address : {*message + std::string(sizeof(sockaddr_un), '\0'), *message})
    if (open_abstract_socket(worker_, address, ::connect)) return {};
  return handler_problem(receive_message(lease_, handler_end_timeout).value_or("its process has ended"));
}

result<std::string> handler_host::ask_worker(const std::string& request) {
  if (std::exchange(leased_by_, ::getpid()) != ::getpid()) BV_TRY(lease_worker());
  for (std::string_view rest(request.c_str(), request.size() + 1); !rest.empty();) {
    const auto count = ::send(worker_.get(), rest.data(), rest.size(), MSG_NOSIGNAL);
    if (count < 0 && errno != EINTR) break;  // reading tells why
    if (count > 0) rest.remove_prefix(static_cast<std::size_t>(count));
  }
  auto response = receive_message(worker_, call_timeout_);
  if (response || response.error().kind == error_kind::timeout) return response;
  return handler_problem(receive_message(lease_, handler_end_timeout).value_or(response.error().message));
}

result<std::string> handler_host::exchange(const std::string& request) {
  if (broken_) return failure(*broken_);
  auto response = ask_worker(request);
  if (response) return response;
  broken_ = {error_kind::internal, "handler_failed",
             response.error().kind == error_kind::timeout ? "the handler hangs" : "the handler has died",
             response.error().message};
  lease_.reset();  // ends an endless loop
  return failure(*broken_);
}

result<void> handler_host::check_running() {
  const auto end = process_->wait({});
  if (!end) return {};
  return failure(error_kind::unavailable, "handler_ended", "the handler's process " + describe(*end));
}

}  // namespace bv::tools
