#include "protocols/http_client/connector.hpp"

#include <algorithm>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <utility>

#include "base/assert.hpp"
#include "base/version.hpp"
#include "protocols/local/isolation.hpp"

namespace bv::http_client {
namespace {

/// The default of RFC 8305, section 5.
constexpr std::chrono::milliseconds attempt_delay{250};
constexpr std::size_t tunnel_response_bytes_max = 16384;

/// Why the proxy has opened no tunnel; empty if it has (RFC 9110, section 9.3.6).
std::string tunnel_rejection(std::string_view head) {
  constexpr std::size_t status_offset = std::string_view("HTTP/1.1 ").size();
  const auto status = head.substr(std::min(status_offset, head.size()), 3);
  if (!head.starts_with("HTTP/1.") || status.size() != 3 || status.find_first_not_of("0123456789") != status.npos)
    return "the proxy sent no valid HTTP response";
  return status.front() == '2' ? "" : "the proxy responded with " + std::string(status);
}

}  // namespace

std::string user_agent() { return "BitVelocity/" BV_VERSION; }

connector::connector(boost::asio::io_context& loop, const std::vector<route>& routes) : loop_(loop), delay_(loop) {
  BV_ASSERT(!routes.empty(), "a connector has a route");
  const auto first_family = routes.front().endpoint.protocol().family();
  std::vector<route> preferred, others;
  for (const auto& candidate : routes)
    (candidate.endpoint.protocol().family() == first_family ? preferred : others).push_back(candidate);
  for (std::size_t i = 0; i < routes.size(); ++i) {
    if (i < preferred.size()) untried_.push_back(preferred[i]);
    if (i < others.size()) untried_.push_back(others[i]);
  }
}

void connector::start(completion done) {
  done_ = std::move(done);
  start_next();
}

void connector::cancel() {
  done_ = {};
  untried_.clear();
  delay_.cancel();
  boost::system::error_code ignored;
  for (auto& each : attempts_) std::ignore = each.stream.close(ignored);
}

void connector::start_next() {
  if (untried_.empty()) return;
  const auto next = std::move(untried_.front());
  untried_.pop_front();
  auto& current = attempts_.emplace_back(attempt{socket(loop_), next.tunnel_to});
  ++pending_;
  const auto connected = [self = shared_from_this(), &current](const auto& fault) {
    if (fault) return self->finish(current, (current.tunnel_to.empty() ? "" : "the proxy: ") + fault.message());
    current.tunnel_to.empty() ? self->finish(current, "") : self->request_tunnel(current);
  };
  // The channel has checked local::may_connect().
  local::run_unisolated([&] { current.stream.async_connect(next.endpoint, connected); });
  if (untried_.empty()) return;
  delay_.expires_after(attempt_delay);
  delay_.async_wait([self = shared_from_this()](const auto& cancelled) {
    if (!cancelled) self->start_next();
  });
}

void connector::request_tunnel(attempt& current) {
  current.buffer = "CONNECT " + current.tunnel_to + " HTTP/1.1\r\nHost: " + current.tunnel_to +
                   "\r\nUser-Agent: " + user_agent() + "\r\n\r\n";
  boost::asio::async_write(current.stream, boost::asio::buffer(current.buffer),
                           [self = shared_from_this(), &current](const auto& fault, std::size_t) {
                             fault ? self->finish(current, "the proxy: " + fault.message())
                                   : self->read_tunnel_response(current);
                           });
}

/// In HTTP and TLS the client sends first, so no byte of the server can follow the proxy's response yet.
void connector::read_tunnel_response(attempt& current) {
  current.buffer.clear();
  boost::asio::async_read_until(
      current.stream, boost::asio::dynamic_buffer(current.buffer, tunnel_response_bytes_max), "\r\n\r\n",
      [self = shared_from_this(), &current](const auto& fault, std::size_t) {
        self->finish(current, tunnel_rejection(fault ? std::string_view() : std::string_view(current.buffer)));
      });
}

void connector::finish(attempt& current, const std::string& cause) {
  if (!done_) return;
  --pending_;
  if (!cause.empty() && (pending_ > 0 || !untried_.empty())) {
    boost::system::error_code ignored;
    std::ignore = current.stream.close(ignored);
    return start_next();
  }
  const auto done = std::exchange(done_, {});
  auto stream = std::move(current.stream);
  cancel();
  if (cause.empty()) return done(std::move(stream));
  done(failure(error_kind::unavailable, "connect_failed", cause));
}

}  // namespace bv::http_client
