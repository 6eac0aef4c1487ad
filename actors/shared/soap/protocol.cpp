// Serves the simulated gateway on the HTTP port: GET returns its WSDL, and POST takes SOAP messages. The UsernameToken is
// the credential, and the gateway has no access to the node's data. provider.hpp is the client side.
#include <bitvelocity/adapter/credentials.hpp>
#include <bitvelocity/adapter/crypto.hpp>
#include <bitvelocity/adapter/http.hpp>
#include <bitvelocity/adapter/protocol.hpp>
#include <map>
#include <utility>

#include "actors/shared/soap/contract.hpp"
#include "actors/shared/soap/gateway.hpp"

namespace bv::soap {
namespace {

constexpr std::size_t requests_waiting_max = 1024, responses_delayed_max = 1024;

void send_response(const http::reply& reply, http_response message) {
  http::response response;
  response.status = message.status;
  response.body = std::move(message.body);
  if (!message.content_type.empty()) response.add("Content-Type", message.content_type);
  reply.send(std::move(response));
}

/// Holds responses back. When it is full or flushed, it sends them at once. Threads: any.
class delayed_responses {
 public:
  void send(const http::reply& reply, simulated_gateway::outcome outcome) {
    const auto id = state_.with([&](queue& delayed) -> std::uint64_t {
      if (outcome.delay <= duration::zero() || delayed.flushed || delayed.held.size() >= responses_delayed_max)
        return 0;
      delayed.last_id += 1;
      delayed.held.try_emplace(delayed.last_id, reply, outcome.response);
      return delayed.last_id;
    });
    if (id == 0) return send_response(reply, std::move(outcome.response));
    timer_->after(outcome.delay, [this, id] {
      auto due = state_.with([id](queue& delayed) { return delayed.held.extract(id); });
      if (due) send_response(due.mapped().first, std::move(due.mapped().second));
    });
  }

  /// So that a stopping node does not wait for them.
  void flush() {
    auto all = state_.with([](queue& delayed) {
      delayed.flushed = true;
      return std::exchange(delayed.held, {});
    });
    for (auto& [id, held] : all) send_response(held.first, std::move(held.second));
  }

 private:
  struct queue {
    std::map<std::uint64_t, std::pair<http::reply, http_response>> held;
    std::uint64_t last_id = 0;
    bool flushed = false;
  };
  sagas::guarded<queue> state_;
  const std::unique_ptr<sagas::timer> timer_ = sagas::make_thread_timer();  ///< last: its actions use `state_`
};

class gateway_service final : public edge::service {
 public:
  explicit gateway_service(edge::environment environment)
      : environment_(std::move(environment)),
        secrets_(environment_.config.of<access::vault_settings>(), environment_.config.of<access::settings>().authority,
                 [this](const error& problem) {
                   environment_.warn("the simulated gateway cannot read its password", {{"reason", problem.message}});
                 }),
        gateway_(environment_.config.of<gateway_settings>(), time_) {}

  result<void> serve(edge::door&) override {
    for (const auto method : {http::method::get, http::method::post})
      BV_TRY(environment_.http->routes.add(method, gateway_path, std::make_unique<gateway_endpoint>(*this)));
    environment_.log("serving the simulated SOAP gateway", {{"path", std::string(gateway_path)}});
    return {};
  }

  void take_up(const config::values& config) override { gateway_.adjust(config.of<gateway_settings>()); }
  void announce_stop() override { responses_.flush(); }
  void drain() override {
    responses_.flush();
    worker_.stop();
  }

 private:
  class gateway_endpoint final : public http::endpoint {
   public:
    explicit gateway_endpoint(gateway_service& owner) : owner_(owner) {}
    std::string_view media_type() const override { return {}; }
    http::visitors is_for() const override { return http::visitors::anybody; }
    void serve(const http::call& call) const override {
      call.asked.verb == http::method::post ? owner_.enqueue(call) : owner_.send_wsdl(call);
    }

   private:
    gateway_service& owner_;
  };

  /// The address is the one that the client used, because each node has a gateway of its own.
  void send_wsdl(const http::call& call) const {
    const std::string host(call.asked.headers.get("Host"));
    if (host.empty() || !is_xml_text(host))
      return send_response(call.answer, {400, "text/plain", "the request needs a Host header\n"});
    const auto& config = environment_.config;
    // A proxy may terminate TLS for the public URL.
    const bool uses_tls =
        !config.of<tls::settings>().certificate.empty() || config.of<access::settings>().url == "https://" + host;
    const auto address = (uses_tls ? "https://" : "http://") + host + std::string(gateway_path);
    send_response(call.answer, {200, content_type_of(version::soap_1_1), write_wsdl(address)});
  }

  void enqueue(const http::call& call) {
    // One byte above the limit is enough to reject the message.
    const bool queued =
        worker_.run([this, reply = call.answer, content_type = std::string(call.asked.headers.get("Content-Type")),
                     body = std::string(call.asked.body.substr(0, request_size_bytes_max + 1))] {
          const auto password = secrets_.read(environment_.config.of<gateway_settings>().password);
          if (!password) return send_response(reply, {503, "text/plain", "the gateway cannot read its password\n"});
          responses_.send(reply, gateway_.handle(content_type, body, *password));
        });
    if (!queued) send_response(call.answer, {503, "text/plain", "too many requests are queued\n"});
  }

  const edge::environment environment_;
  const runtime::system_clock time_{};
  access::secrets secrets_;
  simulated_gateway gateway_;
  delayed_responses responses_;
  edge::worker_pool worker_{1, requests_waiting_max};  ///< last: it uses all of the above
};

}  // namespace

edge::protocol protocol() {
  return {.name = "soap",
          .settings = table(),
          .more_settings = {gateway_table()},
          .make = [](const edge::environment& environment) -> std::unique_ptr<edge::service> {
            if (!environment.http || !environment.config.of<gateway_settings>().enabled) return nullptr;
            return std::make_unique<gateway_service>(environment);
          }};
}

}  // namespace bv::soap
