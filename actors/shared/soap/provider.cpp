// Gives the client its threads, connections and secrets.
#include "actors/shared/soap/provider.hpp"

#include <atomic>
#include <bitvelocity/adapter/crypto.hpp>
#include <bitvelocity/adapter/http_client.hpp>
#include <bitvelocity/adapter/protocol.hpp>
#include <future>
#include <optional>
#include <utility>

#include "actors/shared/card_provider/key_probe.hpp"
#include "actors/shared/processor/calls.hpp"
#include "actors/shared/soap/client.hpp"
#include "actors/shared/soap/faults.hpp"

namespace bv::soap {
namespace {

constexpr std::size_t calls_waiting_max = 4096;
constexpr std::size_t nonce_size_bytes = 16;
/// Less than the five seconds after which common servers close an idle connection.
constexpr std::chrono::seconds gateway_idle_max{4};
/// Of a call, for reading the password.
constexpr std::chrono::seconds secret_read_time{10};

class gateway_adapter final : public card_provider::adapter {
 public:
  gateway_adapter(const config::values& config, const runtime::clock& time, sagas::timer& later,
                  card_provider::key_status::listener on_key_problem)
      : config_(config.of<settings>()),
        url_(http_client::parse_trusted_url(config_.url).value()),
        time_(time),
        later_(later),
        keys_(std::move(on_key_problem)),
        secrets_(
            config.of<access::vault_settings>(), config.of<access::settings>().authority,
            [this](const error& problem) { keys_.report_renewal_failure(problem, std::chrono::steady_clock::now()); }),
        connections_({.within = config_.timeout,
                      .body_size_bytes_max = response_size_bytes_max,
                      .authority = config_.authority,
                      .needs_body = false,
                      .proxy = config.of<http_client::outbound_settings>().proxy,
                      .keeps_headers = true,
                      .certificate = config_.certificate,
                      .key = config_.key},
                     std::size_t{config_.max_concurrency} + 1, gateway_idle_max),  // one is the probe's
        client_(config_,
                {.send = [this](http_client::request request) { return send(std::move(request)); },
                 .read_password = [this] { return secrets_.read(config_.password); },
                 .draw_nonce = [] { return edge::random_bytes(nonce_size_bytes); }},
                time, keys_),
        workers_(config_.max_concurrency, calls_waiting_max) {}

  ~gateway_adapter() override {
    stopping_ = true;
    workers_.stop();
  }

  [[nodiscard]] std::string name() const override { return "soap"; }

  [[nodiscard]] std::shared_ptr<sagas::downstream> service() override {
    sagas::downstream_policy policy;
    policy.bulkhead = {.at_once_max = config_.max_concurrency, .waiting_max = calls_waiting_max};
    // A declined authorization takes two requests.
    policy.backpressure = sagas::backpressure_policy{.call_timeout = 2 * config_.timeout + secret_read_time};
    return std::make_shared<sagas::downstream>(std::string(processor::service_name),
                                               std::make_unique<call_queue>(*this), policy, time_, later_);
  }

  void start_key_checks() override {
    probe_.emplace([this] { return client_.ping(); });
  }
  [[nodiscard]] std::vector<std::string> key_problems() const override { return keys_.codes(); }

 private:
  /// Owns nothing, because a worker may be the last owner of the downstream and cannot wait for its own end.
  class call_queue final : public sagas::external_service {
   public:
    explicit call_queue(gateway_adapter& owner) : owner_(owner) {}

    void call(const sagas::service_request& request, sagas::service_handler answer) override {
      if (owner_.workers_.run([&gateway = owner_.client_, request, answer] { answer(gateway.perform(request)); }))
        return;
      answer(failure(error_kind::overloaded, "service_busy", "too many calls to the SOAP gateway are queued"));
    }

   private:
    gateway_adapter& owner_;
  };

  result<http_client::answer> send(http_client::request request) {
    if (stopping_) return failure(error_kind::unavailable, "connect_failed", "the node is stopping");
    request.target = url_.target;
    const auto response = std::make_shared<std::promise<result<http_client::answer>>>();
    auto pending = response->get_future();
    connections_.send(url_.server, std::move(request),
                      [response](result<http_client::answer> received) { response->set_value(std::move(received)); });
    return pending.get();
  }

  const settings config_;
  const http_client::url url_;
  const runtime::clock& time_;
  sagas::timer& later_;
  card_provider::key_status keys_;
  access::secrets secrets_;
  http_client::dispatcher connections_;
  const client client_;
  std::atomic<bool> stopping_{false};
  std::optional<card_provider::key_probe> probe_;
  edge::worker_pool workers_;  ///< last: they use all of the above
};

}  // namespace

std::unique_ptr<card_provider::adapter> make_provider(const config::values& config, const runtime::clock& time,
                                                      sagas::timer& later,
                                                      card_provider::key_status::listener on_key_problem) {
  if (!config.of<settings>().enabled) return nullptr;
  return std::make_unique<gateway_adapter>(config, time, later, std::move(on_key_problem));
}

}  // namespace bv::soap
