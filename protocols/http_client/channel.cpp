//   resolve -> connect -> shake hands -> write -> read … -> the answer
//   `------- unless it is open -------'
//
// One timer stands over all steps. When it strikes the line is dropped and the caller is told at once; a step of a line
// that was dropped ends without a word, as a resolver does that can't be interrupted.
#include "protocols/http_client/channel.hpp"

#include <poll.h>
#include <strings.h>

#include <algorithm>
#include <array>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <optional>
#include <utility>

#include "base/trace_context.hpp"
#include "protocols/http_client/answer_reader.hpp"
#include "protocols/http_client/client_span.hpp"
#include "protocols/http_client/connector.hpp"
#include "protocols/local/isolation.hpp"
#include "protocols/local/socket_path.hpp"

namespace bv::http_client {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using any_protocol = asio::generic::stream_protocol;
using clock = std::chrono::steady_clock;

std::string name_of(const address& of) {
  if (!of.socket.empty()) return of.socket;
  return (of.host.find(':') == of.host.npos ? of.host : "[" + of.host + "]") + ":" + of.port;
}

/// Pinned addresses have passed the address rules. A proxy that was given the name could resolve it to others.
std::vector<std::string> tunnel_targets_of(const address& server) {
  std::vector<std::string> targets;
  targets.reserve(server.pinned.size());
  for (const auto& pinned : server.pinned) targets.push_back(name_of({pinned, server.port}));
  if (targets.empty()) targets.push_back(name_of(server));
  return targets;
}

/// Error `bad_request` if a text could end its line, and so add to the request.
result<std::string> bytes_of(const request& what, const address& to, const std::string& trace) {
  constexpr std::string_view line_ends{"\r\n\0", 3};
  bool sound = (what.method + what.target).find(' ') == std::string::npos;
  std::string text;
  const auto add_line = [&](const std::string& line) {
    sound = sound && line.find_first_of(line_ends) == line.npos;
    text.append(line) += "\r\n";
  };
  add_line(what.method + " " + what.target + " HTTP/1.1");
  add_line("Host: " + host_field_of(to));
  for (const auto& [name, value] : what.headers) add_line(name + ": " + value);
  const auto lacks = [&](const char* name) {
    return std::ranges::none_of(what.headers,
                                [&](const auto& header) { return ::strcasecmp(header.first.c_str(), name) == 0; });
  };
  if (lacks("User-Agent")) add_line("User-Agent: " + user_agent());
  if (!trace.empty() && lacks("traceparent")) {
    add_line(std::string("traceparent: ").append(traceparent_in(trace)));
    if (const auto state = tracestate_in(trace); !state.empty() && lacks("tracestate"))
      add_line(std::string("tracestate: ").append(state));
  }
  if (!what.json.empty() && !what.media_type.empty()) add_line("Content-Type: " + what.media_type);
  if (!what.json.empty() || what.method.starts_with('P'))
    add_line("Content-Length: " + std::to_string(what.json.size()));
  if (!sound)
    return failure(error_kind::invalid, "bad_request",
                   "the request contains a line break or space where none is allowed");
  return text.append("\r\n").append(what.json);
}

/// One connection; whoever waits for it keeps it alive.
struct line {
  line(asio::io_context& loop, const options& limits)
      : socket(loop), reader(limits.body_size_bytes_max, limits.keeps_headers) {}

  std::weak_ptr<connector> connecting;  ///< weak, because its completion owns the channel
  any_protocol::socket socket;
  std::optional<asio::ssl::stream<any_protocol::socket&>> secured;
  answer_reader reader;
  std::string asked;
  std::array<char, 16 * 1024> page;
};

bool is_certificate_alert(const error_code& problem) {
  if (problem.category() != asio::error::get_ssl_category()) return false;
  const int alert = ERR_GET_REASON(static_cast<unsigned long>(problem.value())) - SSL_AD_REASON_OFFSET;
  return (alert >= SSL_AD_BAD_CERTIFICATE && alert <= SSL_AD_CERTIFICATE_UNKNOWN) || alert == SSL_AD_UNKNOWN_CA ||
         alert == SSL_AD_CERTIFICATE_REQUIRED;
}

class asio_channel final : public channel, public std::enable_shared_from_this<asio_channel> {
  /// A handler for Asio that does nothing if the line has been dropped.
  template <class Then>
  auto step(Then then) {
    return [self = shared_from_this(), of = line_, then](const auto&... outcome) {
      if (self->line_ == of) then(outcome...);
    };
  }

 public:
  asio_channel(asio::io_context& loop, address to, options how, std::shared_ptr<authorities> trusted)
      : loop_(loop),
        to_(std::move(to)),
        how_(std::move(how)),
        trusted_(std::move(trusted)),
        resolver_(loop),
        timer_(loop) {}

  void ask(const request& what, std::function<void(std::string_view)> on_line,
           std::function<void(result<answer>)> done) override {
    auto text = bytes_of(what, to_, start_client_span(what, to_, done));
    if (!text) return asio::post(loop_, [done = std::move(done), why = text.error()] { done(failure(why)); });
    target_ = what.target;
    on_line_ = std::move(on_line);
    done_ = std::move(done);
    began_ = clock::now();
    const bool has_own_limit = what.within.count() > 0;
    within_ = has_own_limit ? what.within : how_.within;
    wait(began_, has_own_limit ? within_ : std::min(within_, how_.begins_within));
    const bool open = line_ != nullptr;
    if (!open) line_ = std::make_shared<line>(loop_, how_);
    line_->asked = *std::move(text);
    open ? write() : asio::post(loop_, step([this] { resolve(); }));
  }

  void cancel() override {
    if (done_) end(failure(error_kind::unavailable, "cancelled", "the request to " + name_of(to_) + " was cancelled"));
  }
  [[nodiscard]] bool is_open() const override { return line_ != nullptr; }
  [[nodiscard]] bool is_reusable() const override {
    pollfd readable{line_ ? line_->socket.native_handle() : -1, POLLIN, 0};
    return line_ && ::poll(&readable, 1, 0) == 0;
  }

 private:
  void wait(clock::time_point from, std::chrono::milliseconds patience) {
    timer_.expires_at(from + patience);
    timer_.async_wait([self = shared_from_this(), patience](const error_code& cancelled) {
      if (cancelled || !self->done_ || self->timer_.expiry() > clock::now()) return;
      self->end(failure(error_kind::timeout, "timeout",
                        name_of(self->to_) + " did not respond within " + std::to_string(patience.count()) + " ms"));
    });
  }

  void resolve() {
    if (!local::may_connect(name_of(to_))) return cannot_connect("this node is a drill; see --drill-allow");
    if (!to_.socket.empty()) {
      const auto path = local::socket_path::of(to_.socket);
      if (!path) return cannot_connect(error_code(asio::error::not_found).message());
      return connect({{asio::local::stream_protocol::endpoint(path->name())}});  // while `path` is there
    }
    if (how_.proxy.carries(to_)) return look_up(how_.proxy.server, tunnel_targets_of(to_));
    if (to_.pinned.empty()) return look_up(to_, {""});
    std::vector<route> routes;
    error_code why;
    for (const auto& one : to_.pinned)
      if (const auto place = asio::ip::make_address(one, why); !why)
        routes.push_back({asio::ip::tcp::endpoint(place, static_cast<std::uint16_t>(std::stoi(to_.port)))});
    routes.empty() ? cannot_connect(why.message()) : connect(routes);
  }

  /// `tunnel_targets` is one empty text if `next_hop` is the server itself.
  void look_up(const address& next_hop, const std::vector<std::string>& tunnel_targets) {
    const auto resolved = step([this, tunnel_targets](const error_code& why, const auto& found) {
      std::vector<route> routes;
      for (const auto& target : tunnel_targets)
        for (const auto& one : found) routes.push_back({one.endpoint(), target});
      if (!routes.empty()) return connect(routes);
      cannot_connect((how_.proxy.carries(to_) ? "the proxy: " : "") + why.message());
    });
    // The first call starts the resolver's thread, which must reach the name server.
    local::run_unisolated([&] { resolver_.async_resolve(next_hop.host, next_hop.port, resolved); });
  }

  /// Dropping the line cancels its connector, so the completion needs no step().
  void connect(const std::vector<route>& routes) {
    const auto attempts = std::make_shared<connector>(loop_, routes);
    line_->connecting = attempts;
    attempts->start([self = shared_from_this()](result<connector::socket> connected) {
      if (!connected) return self->cannot_connect(connected.error().message);
      self->line_->socket = *std::move(connected);
      error_code not_tcp;
      self->line_->socket.set_option(asio::ip::tcp::no_delay(true), not_tcp);
      self->to_.tls ? self->shake_hands() : self->write();
    });
  }

  void cannot_connect(const std::string& why) { fail("connect_failed", "can't connect to " + name_of(to_), why); }

  void shake_hands() {
    auto session = trusted_->session_with(to_.host);
    if (!session) return end(failure(session.error()));
    auto& secured = line_->secured.emplace(line_->socket, session->release());
    secured.async_handshake(asio::ssl::stream_base::client, step([this, &secured](const error_code& why) {
                              if (!why) return write();
                              const auto verdict = SSL_get_verify_result(secured.native_handle());
                              fail("tls_failed", "TLS failed with " + name_of(to_),
                                   verdict == X509_V_OK ? why.message() : X509_verify_cert_error_string(verdict));
                            }));
  }

  void write() {
    const auto then = step([this](const error_code& why, std::size_t) { why ? no_answer(why.message()) : read(); });
    const auto text = asio::buffer(line_->asked);
    line_->secured ? asio::async_write(*line_->secured, text, then) : asio::async_write(line_->socket, text, then);
  }

  void read() {
    if (line_->reader.whole()) return answered();
    const auto then = step([this](const error_code& why, std::size_t count) { on_read(why, count); });
    const auto page = asio::buffer(line_->page);
    line_->secured ? line_->secured->async_read_some(page, then) : line_->socket.async_read_some(page, then);
  }

  void on_read(const error_code& why, std::size_t count) {
    // In TLS 1.3, the server judges the client's certificate after the client has finished its handshake.
    if (line_->reader.status() == 0 && is_certificate_alert(why))
      return fail("tls_failed", name_of(to_) + " rejected the client certificate", why.message());
    if (why && why != asio::error::eof) return no_answer(why.message());
    auto& reader = line_->reader;
    const bool had_begun = reader.status() != 0;
    const auto taken = why ? reader.end() : reader.take({line_->page.data(), count});
    if (on_line_ && reader.status() == 200) reader.take_lines(on_line_);
    if (!taken) return no_answer(taken.error().message, taken.error().context);
    if (reader.status() != 0 && (on_line_ || !had_begun)) wait(on_line_ ? clock::now() : began_, within_);
    read();
  }

  void answered() {
    const bool goes_on = line_->reader.keeps_alive();
    auto whole = line_->reader.release();
    // As 103 Early Hints: the answer itself is still to come.
    if (whole.status < 200 && whole.status != 101) return asio::post(loop_, step([this] { read(); }));
    if (!goes_on) drop_line();
    end(std::move(whole));
  }

  void no_answer(const std::string& why, const std::string& context = {}) {
    if (!how_.needs_body && line_->reader.status() >= 200) {
      auto head = line_->reader.head();
      head.body_error = error{error_kind::unavailable, "no_answer", why, context};
      drop_line();
      return end(std::move(head));
    }
    fail("no_answer", name_of(to_) + " sent no valid HTTP response for " + target_, why);
  }
  void fail(const char* code, const std::string& what, const std::string& why) {
    end(failure(error_kind::unavailable, code, what + ": " + why));
  }

  void drop_line() {
    error_code ignored;
    if (const auto dropped = std::exchange(line_, nullptr)) {
      if (const auto attempts = dropped->connecting.lock()) attempts->cancel();
      dropped->socket.close(ignored);
    }
    resolver_.cancel();
  }

  void end(result<answer> outcome) {
    timer_.cancel();
    if (!outcome) drop_line();
    on_line_ = {};
    std::exchange(done_, {})(std::move(outcome));
  }

  asio::io_context& loop_;
  const address to_;
  const options how_;
  const std::shared_ptr<authorities> trusted_;
  asio::ip::tcp::resolver resolver_;
  asio::steady_timer timer_;
  std::shared_ptr<line> line_;  ///< null: there is no connection
  std::string target_;
  clock::time_point began_;
  std::chrono::milliseconds within_{};
  std::function<void(std::string_view)> on_line_;
  std::function<void(result<answer>)> done_;  ///< while a request is under way
};

}  // namespace

std::string host_field_of(const address& of) {
  if (!of.socket.empty()) return "localhost";
  const auto name = name_of(of);
  return of.port == (of.tls ? "443" : "80") ? name.substr(0, name.rfind(':')) : name;
}

std::shared_ptr<channel> make_channel(asio::io_context& loop, address to, options how,
                                      std::shared_ptr<authorities> trusted) {
  return std::make_shared<asio_channel>(loop, std::move(to), std::move(how), std::move(trusted));
}

}  // namespace bv::http_client
