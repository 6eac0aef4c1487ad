#include "tools/bench/harness/http_load.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <charconv>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

struct load_state {
  const std::function<std::string(std::uint32_t, std::uint64_t)>& next;
  const wire_form& form;
  double began = 0, until = 0;
  std::uint64_t paced_rounds = 0;
  loop_outcome seen{};
  std::vector<float> latencies_ms{};
  std::optional<error> failed{};
};

class client {
 public:
  client(asio::io_context& io, load_state& load, std::uint32_t number)
      : socket_(io), timer_(io), load_(load), number_(number) {}

  void connect(std::uint16_t port) {
    own_port_ = port;
    use_port(port);
    send_when_due();
  }

 private:
  static constexpr std::chrono::milliseconds retry_pause{50};
  static constexpr double retry_seconds_max = 60;

  void use_port(std::uint16_t port) {
    if (port == port_) return;
    const auto parked = [this](std::uint16_t of) -> auto& {
      return other_sockets_.try_emplace(of, socket_.get_executor()).first->second;
    };
    std::swap(socket_, parked(std::exchange(port_, port)));
    std::swap(socket_, parked(port));
    if (socket_.is_open()) return;
    socket_.connect({asio::ip::address_v4::loopback(), port});
    socket_.set_option(asio::ip::tcp::no_delay(true));
  }

  void send_when_due() {
    const auto& form = load_.form;
    if (form.rounds_per_second == 0 || count_ % form.requests_a_round != 0) return send();
    if (load_.paced_rounds == form.rounds_max) return socket_.close();
    const auto due = load_.began + static_cast<double>(load_.paced_rounds++) / form.rounds_per_second;
    timer_.expires_after(
        std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::duration<double>(due - wall_seconds())));
    timer_.async_wait([this](const error_code&) { send(); });
  }

  void send() {
    sent_at_ = wall_seconds();
    const bool between_rounds = count_ > 0 && count_ % load_.form.requests_a_round == 0;
    if ((between_rounds && sent_at_ >= load_.until) || load_.failed) return socket_.close();
    request_ = opened_ ? load_.next(number_, count_++) : load_.form.opening;
    if (request_.empty()) return socket_.close();
    const auto chosen = load_.form.choose_port ? load_.form.choose_port(request_) : std::uint16_t{0};
    use_port(chosen != 0 ? chosen : own_port_);
    write();
  }

  void retry() {
    ++load_.seen.retries;
    answer_.clear();
    timer_.expires_after(retry_pause);
    timer_.async_wait([this](const error_code&) { write(); });
  }

  void write() {
    asio::async_write(socket_, asio::buffer(request_), [this](const error_code& fault, std::size_t) {
      if (fault) return fail(fault.message());
      receive();
    });
  }

  void receive() {
    socket_.async_read_some(asio::buffer(chunk_), [this](const error_code& fault, std::size_t size) {
      if (fault) return fail(fault.message());
      answer_.append(chunk_.data(), size);
      const auto whole = load_.form.first_answer(answer_);
      if (!whole) return receive();
      if (whole->is_transient && wall_seconds() - sent_at_ < retry_seconds_max) return retry();
      if (std::exchange(opened_, true)) {
        if (!whole->accepted && load_.seen.failed == 0) load_.seen.first_failure = answer_.substr(0, whole->size_bytes);
        ++(whole->accepted ? load_.seen.accepted : load_.seen.failed);
        load_.latencies_ms.push_back(static_cast<float>((wall_seconds() - sent_at_) * 1e3));
        if (load_.form.on_response)
          load_.form.on_response(number_, std::string_view(answer_).substr(0, whole->size_bytes),
                                 load_.latencies_ms.back());
      }
      answer_.erase(0, whole->size_bytes);
      send_when_due();
    });
  }

  void fail(const std::string& why) {
    load_.failed = error{error_kind::unavailable, "http_load_failed", why};
    socket_.close();
  }

  asio::ip::tcp::socket socket_;
  std::map<std::uint16_t, asio::ip::tcp::socket> other_sockets_;  ///< by port
  std::uint16_t own_port_ = 0, port_ = 0;
  asio::steady_timer timer_;
  load_state& load_;
  const std::uint32_t number_;
  std::uint64_t count_ = 0;
  bool opened_ = load_.form.opening.empty();
  double sent_at_ = 0;
  std::string request_, answer_;
  std::array<char, 8192> chunk_{};
};

}  // namespace

std::optional<std::size_t> answer_size(std::string_view data) {
  const auto head = data.find("\r\n\r\n");
  if (head == std::string_view::npos) return std::nullopt;
  constexpr std::string_view name = "\r\nContent-Length: ";
  std::size_t body = 0;
  if (const auto at = data.substr(0, head).find(name); at != std::string_view::npos)
    std::from_chars(data.data() + at + name.size(), data.data() + head, body);
  const auto size = head + 4 + body;
  return size <= data.size() ? std::optional(size) : std::nullopt;
}

char answer_class(std::string_view answer) {
  constexpr std::size_t status_at = sizeof "HTTP/1.1 " - 1;
  return answer.size() > status_at ? answer[status_at] : '0';
}

wire_form plain_http() {
  return {[](std::string_view data) -> std::optional<wire_form::answer> {
    const auto size = answer_size(data);
    if (!size) return std::nullopt;
    return wire_form::answer{*size, answer_class(data) == '2'};
  }};
}

wire_form retrying_http() {
  return {[](std::string_view data) {
    auto response = plain_http().first_answer(data);
    if (response) response->is_transient = data.starts_with("HTTP/1.1 503") || data.starts_with("HTTP/1.1 504");
    return response;
  }};
}

std::string with_idempotency_key(std::string request, const std::string& key) {
  request.insert(request.find("\r\n"), "\r\nIdempotency-Key: " + key);
  return request;
}

result<void> check_responses(const loop_outcome& outcome) {
  if (outcome.failed == 0) return {};
  const auto& response = outcome.first_failure;
  return check_failed(std::to_string(outcome.failed) + " requests did not return 2xx; the first: " +
                      response.substr(0, response.find('\r')) + " " + response.substr(response.find("\r\n\r\n") + 4));
}

std::string http_request(std::string_view line, std::string_view user, std::string_view body, std::string_view type) {
  auto text = std::string(line) + " HTTP/1.1\r\nHost: 127.0.0.1\r\nX-User-Id: " + std::string(user) + "\r\n";
  if (!body.empty())
    text += "Content-Type: " + std::string(type) + "\r\nContent-Length: " + std::to_string(body.size()) + "\r\n";
  return text + "\r\n" + std::string(body);
}

result<loop_outcome> run_http_load(const std::vector<std::uint16_t>& ports, std::uint32_t connections, double seconds,
                                   const std::function<std::string(std::uint32_t, std::uint64_t)>& next,
                                   const wire_form& form) try {
  load_state load{.next = next, .form = form};
  asio::io_context io(1);
  std::vector<std::unique_ptr<client>> clients;
  const auto cpu_before = cpu_seconds();
  const auto began = wall_seconds();
  load.began = began;
  load.until = began + seconds;
  for (std::uint32_t i = 0; i < connections; ++i) {
    clients.push_back(std::make_unique<client>(io, load, i));
    clients.back()->connect(ports[i % ports.size()]);
  }
  io.run();
  if (load.failed) return failure(*load.failed);
  load.seen.seconds = wall_seconds() - began;
  load.seen.cpu_us_per_op =
      (cpu_seconds() - cpu_before) * 1e6 / static_cast<double>(std::max<std::size_t>(1, load.latencies_ms.size()));
  load.seen.p50_ms = quantile(load.latencies_ms, 0.5);
  load.seen.p99_ms = quantile(load.latencies_ms, 0.99);
  load.seen.latencies_ms = std::move(load.latencies_ms);
  return std::move(load.seen);
} catch (const boost::system::system_error& fault) {
  return failure(error_kind::unavailable, "http_load_failed", fault.what());
}

result<void> ask_once(std::uint16_t port, const std::string& request) try {
  asio::io_context io(1);
  asio::ip::tcp::socket socket(io);
  socket.connect({asio::ip::address_v4::loopback(), port});
  asio::write(socket, asio::buffer(request));
  std::string answer;
  for (std::array<char, 4096> piece; !answer_size(answer);)
    answer.append(piece.data(), socket.read_some(asio::buffer(piece)));
  if (answer_class(answer) == '2') return {};
  return failure(error_kind::unavailable, "http_load_failed", answer);
} catch (const boost::system::system_error& fault) {
  return failure(error_kind::unavailable, "http_load_failed", fault.what());
}

}  // namespace bv::bench
