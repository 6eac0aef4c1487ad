#include "protocols/http/core/core.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cerrno>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include "protocols/edge/addresses.hpp"
#include "protocols/edge/descriptors.hpp"
#include "protocols/edge/listening_socket.hpp"
#include "protocols/edge/shares/bulkhead.hpp"
#include "protocols/http/core/loop.hpp"
#include "protocols/http/core/problem.hpp"
#include "protocols/threads/accept_loop.hpp"

namespace bv::http {
namespace {

namespace asio = boost::asio;

constexpr int accepted_in_one_go_max = 64;
constexpr unsigned threads_max = 64;
constexpr std::chrono::milliseconds may_accept_poll_interval{3};

constexpr edge::shared_limit connections_limit{"http_connections", "too_many_connections",
                                               "HTTP connections ([http] connections_max)"};
constexpr edge::shared_limit bodies_limit{"http_bodies", "too_many_large_requests", "memory for large requests"};
constexpr std::string_view bare_503 =
    "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nRetry-After: 1\r\nConnection: close\r\n\r\n";

std::string closing_response(const error& why) {
  const auto answer = problem(why);
  return "HTTP/1.1 429 Too Many Requests\r\nContent-Type: application/problem+json\r\nContent-Length: " +
         std::to_string(answer.body.size()) + "\r\nRetry-After: 1\r\nConnection: close\r\n\r\n" + answer.body;
}

/// Responds and closes, without a look at what the client wants. With TLS nothing can be said so quickly.
void turn_away(int socket, bool in_the_clear, std::string_view answer = bare_503) {
  if (in_the_clear) static_cast<void>(::send(socket, answer.data(), answer.size(), MSG_NOSIGNAL));
  ::shutdown(socket, SHUT_WR);
  // What is unread when a socket is closed makes the kernel send a reset, which may overtake the answer.
  std::array<char, 4096> request;
  static_cast<void>(::recv(socket, request.data(), request.size(), MSG_DONTWAIT));
  ::close(socket);
}

}  // namespace

struct core::parts {
  parts(core_options o, edge::listening_socket l, handler& app) : options(std::move(o)), listening(std::move(l)) {
    for (unsigned i = 0; i < options.threads; ++i)
      loops.push_back(
          std::make_unique<loop>(options.bounds, shared, app, counts, options.watch, options.certificate.get()));
  }

  core_options options;
  const shared_limits shared{
      std::make_shared<edge::bulkhead>(connections_limit, options.bounds.connections_max, options.each),
      std::make_shared<edge::bulkhead>(bodies_limit, options.bounds.buffered_bodies_bytes_max, options.each),
      options.client_of};
  counters counts;
  std::vector<std::unique_ptr<loop>> loops;
  std::optional<edge::listening_socket> listening;
  std::optional<threads::accept_loop> acceptor;    // on the first loop
  std::optional<asio::steady_timer> accept_delay;  // likewise
  std::size_t next_loop = 0;
  edge::spare_descriptor spare;
  const std::uint16_t port = listening->port();
  bool stopped = false;

  void start_accepting();
  bool turn_next_away();
  void take(int socket, const sockaddr_storage& from);
  void out_of_descriptors();
};

void core::parts::start_accepting() {
  if (options.may_accept && !options.may_accept()) {
    accept_delay.emplace(loops.front()->context(), may_accept_poll_interval);
    return accept_delay->async_wait([this](const boost::system::error_code& cancelled) {
      if (!cancelled && listening) start_accepting();
    });
  }
  const auto on_failure = [this] {
    if ((errno == EMFILE || errno == ENFILE) && turn_next_away()) return false;
    return errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM;
  };
  acceptor.emplace(
      loops.front()->context(), listening->get(),
      threads::accept_loop::options{accepted_in_one_go_max, std::bind_front(&parts::take, this), on_failure});
}

void core::parts::out_of_descriptors() {
  counts.accept_failures.fetch_add(1, std::memory_order_relaxed);
  if (options.watch) options.watch->out_of_descriptors();
}

/// Without a descriptor for him, a client would wait in the kernel's queue and see only silence. False, with
/// errno, if nobody was turned away.
bool core::parts::turn_next_away() {
  const int socket = spare.give() ? ::accept4(listening->get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC) : -1;
  const int why = errno;  // EMFILE came before a look at the queue, which may have been empty
  if (socket >= 0 || why != EAGAIN) out_of_descriptors();
  if (socket >= 0) turn_away(socket, !options.certificate);
  spare.take();
  errno = why;
  return socket >= 0;
}

void core::parts::take(int socket, const sockaddr_storage& from) {
  const auto& bounds = loops.front()->bounds();
  const auto open = static_cast<std::size_t>(counts.connections_open.load(std::memory_order_relaxed));
  const auto left = edge::descriptors_left(socket);
  const bool scarce = left < bounds.descriptors_kept;
  if (scarce) out_of_descriptors();
  auto peer = edge::address_text(from);
  const auto free = scarce || open >= bounds.connections_max ? 0 : left - bounds.descriptors_kept + 1;
  auto place = shared.connections->hold(edge::claimant::at(peer, options.each), 1, free);
  const bool full = !place;
  (full ? counts.connections_refused : counts.connections_accepted).fetch_add(1, std::memory_order_relaxed);
  // A client over its share gets no time to send a request, or it could fill the server with rejected connections.
  if (!place && place.error().kind == error_kind::overloaded)
    return turn_away(socket, !options.certificate, closing_response(place.error()));
  if (open >= bounds.connections_max + bounds.refusals_max || left < bounds.descriptors_kept / 2)
    return turn_away(socket, !options.certificate);
  // Counted here, so that a burst is measured before the loops have seen it.
  counts.connections_open.fetch_add(1, std::memory_order_relaxed);
  loops[next_loop]->adopt(socket, std::move(peer), full, std::move(place).value_or(nullptr));
  next_loop = (next_loop + 1) % loops.size();
}

core::core(std::unique_ptr<parts> p) : parts_(std::move(p)) {}
core::~core() { stop(); }

result<std::unique_ptr<core>> core::start(core_options options, handler& app) {
  if (options.threads == 0 || options.threads > threads_max)
    return failure(error_kind::invalid, "bad_thread_count", "the HTTP server needs 1 to 64 threads");
  BV_ASSIGN(auto listening, edge::listening_socket::open(options.listen));
  auto p = std::make_unique<parts>(std::move(options), std::move(listening), app);
  for (auto& one : p->loops) one->start(p->options.runs_shards);
  asio::post(p->loops.front()->context(), [raw = p.get()] { raw->start_accepting(); });
  return std::unique_ptr<core>(new core(std::move(p)));
}

std::uint16_t core::port() const { return parts_->port; }
const counters& core::counts() const { return parts_->counts; }

void core::change(const limits& bounds) {
  parts_->shared.connections->resize(bounds.connections_max);
  parts_->shared.bodies->resize(bounds.buffered_bodies_bytes_max);
  for (auto& one : parts_->loops) one->change(bounds);
}

void core::stop() {
  auto& p = *parts_;
  if (std::exchange(p.stopped, true)) return;
  std::promise<milliseconds> closed;
  asio::post(p.loops.front()->context(), [&] {
    p.accept_delay.reset();
    p.acceptor.reset();
    p.listening.reset();
    closed.set_value(p.loops.front()->bounds().drain_timeout);
  });
  const auto drain_timeout = closed.get_future().get();
  for (auto& one : p.loops) one->drain();
  const auto latest = std::chrono::steady_clock::now() + drain_timeout;
  for (auto& one : p.loops) one->stop(latest);
}

}  // namespace bv::http
