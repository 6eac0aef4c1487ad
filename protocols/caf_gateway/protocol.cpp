// The typed gateway actor for CAF programs, and the table [caf].
#include "protocols/edge/protocol.hpp"

#include <optional>

#include "base/config/listen_address.hpp"
#include "protocols/caf_gateway/limits.hpp"
#include "protocols/caf_gateway/server.hpp"

namespace bv::caf_gateway {
namespace {

struct settings {
  bool enabled = false;
  config::listen_address listen{"127.0.0.1", 9300};
  std::string certificate, key;  ///< PEM files
  bool insecure = false;
};

config::problems check(const settings& own) {
  if (own.certificate.empty() != own.key.empty())
    return {config::refused("certificate and key must be set together; only one of them is given").value()};
  if (own.insecure && !own.certificate.empty())
    return {config::refused("insecure = true and a certificate contradict each other").value()};
  return {};
}

config::problems check_files(const settings& own) {
  if (!own.enabled || own.certificate.empty()) return {};
  const auto opened = tls::server_certificate::open({own.certificate, own.key}, {});
  return opened ? config::problems{} : config::problems{opened.error()};
}

/// Null for plaintext.
result<std::shared_ptr<tls::server_certificate>> open_certificate(const edge::environment& env) {
  const auto& own = env.config.of<settings>();
  auto files = env.config.of<tls::settings>();
  if (!own.certificate.empty()) files = {own.certificate, own.key, files.client_authority};
  if (own.insecure || files.certificate.empty()) return nullptr;
  const auto log_renewal = [log = env.log, warn = env.warn](const result<void>& renewed) {
    if (renewed) return log("a new certificate was loaded", {});
    warn("cannot load the new certificate", {{"why", describe(renewed.error())}});
  };
  return tls::server_certificate::open(files, {.renewed = log_renewal});
}

class service final : public edge::service {
 public:
  explicit service(edge::environment env) : env_(std::move(env)) {}

  result<void> serve(edge::door& door) override {
    const auto& own = env_.config.of<settings>();
    const auto address = to_text(own.listen);
    BV_ASSIGN(auto certificate, open_certificate(env_));
    if (!certificate && !own.insecure && !edge::is_loopback(address))
      return failure(error_kind::invalid, "insecure_listen",
                     "other machines can reach " + address + ": set [caf] certificate and key, or insecure = true",
                     address);
    BV_ASSIGN(auto socket, edge::listening_socket::open(address));
    port_ = socket.port();
    server_.emplace(door, env_.watch, counts_, std::move(socket), std::move(certificate));
    auto bound = own.listen;
    bound.port = port_;
    env_.log("serving CAF clients", {{"address", to_text(bound)}});
    return {};
  }

  [[nodiscard]] std::uint16_t port() const override { return port_; }
  void drain() override { server_.reset(); }

  void measure(edge::metrics& page) const override {
    const auto number = [](const auto& value) { return static_cast<double>(value.load()); };
    page.gauge("caf_connections_open", "Open connections.", number(counts_.connections_open));
    page.gauge("caf_subscriptions_open", "Event subscriptions.", number(counts_.subscriptions_open));
    page.gauge("caf_actors_running", "Gateway actors, one per connection.", number(counts_.actors_running));
    page.counter("caf_connections_total", "Connections accepted.", number(counts_.connections_accepted));
    page.counter("caf_connections_refused_total", "Connections rejected at the connection limit.",
                 number(counts_.connections_refused));
    page.counter("caf_connections_failed_total", "Connections closed for invalid input, a limit or a missing login.",
                 number(counts_.connections_failed));
    page.counter("caf_requests_total", "Requests, except next and cancel.", number(counts_.requests));
    page.counter("caf_requests_refused_total", "Requests that returned an error.", number(counts_.requests_refused));
  }

 private:
  const edge::environment env_;
  counters counts_;
  std::uint16_t port_ = 0;
  std::optional<server> server_;
};

}  // namespace

edge::protocol protocol() {
  return {.name = "caf",
          .settings = config::table_of<settings>("caf")
                          .key("enabled", config::boolean(), &settings::enabled)
                          .key("listen", config::address(), &settings::listen)
                          .key("certificate", config::file(), &settings::certificate)
                          .key("key", config::file(), &settings::key)
                          .key("insecure", config::boolean(), &settings::insecure)
                          .check(check)
                          .files(check_files),
          .listens =
              [](config::values& all) {
                auto& own = all.of<settings>();
                return own.enabled ? &own.listen : nullptr;
              },
          .said_open = [](const config::values& all) { return all.of<settings>().insecure; },
          .files = [](const config::values& all) { return all.of<settings>().enabled ? limits::connections_max : 0; },
          .certificate =
              [](const config::values& all) {
                const auto& own = all.of<settings>();
                return own.enabled ? own.certificate : "";
              },
          .make = [](const edge::environment& env) -> std::unique_ptr<edge::service> {
            if (!env.config.of<settings>().enabled) return nullptr;
            return std::make_unique<service>(env);
          }};
}

}  // namespace bv::caf_gateway
