// RPC in a running node: on its address, if that is wanted, and on the Unix socket in its data folder.
#include "protocols/edge/protocol.hpp"

#include <algorithm>
#include <optional>

#include "protocols/edge/principal.hpp"
#include "protocols/edge/shares/shares.hpp"
#include "protocols/rpc/local/local_client.hpp"
#include "protocols/rpc/server/server.hpp"
#include "protocols/rpc/server/settings.hpp"
#include "protocols/tls/settings.hpp"
#include "sagas/engine/saga_settings.hpp"

namespace bv::rpc {
namespace {

class service final : public edge::service {
 public:
  explicit service(edge::environment around) : around_(std::move(around)) {}

  result<void> serve(edge::door& in) override {
    const auto& chosen = around_.config.of<settings>();
    server_options how{.places = {}, .node_name = in.node_name(), .bounds = {}, .watch = around_.watch};
    how.leader_of = [&in](const entity_key& entity) { return in.entities().leader_of(entity); };
    // Twice a command leaves room for the call that carries it.
    how.bounds.message_size_bytes_max = std::max(
        how.bounds.message_size_bytes_max, 2 * around_.config.of<sagas::saga_settings>().command_size_bytes_max());
    how.tracer = &in.entities().tracing();
    how.each = around_.config.of<edge::shares>();
    const auto shown = chosen.certificate.empty() && !chosen.insecure ? around_.config.of<tls::settings>()
                                                                      : tls::settings{chosen.certificate, chosen.key};
    if (chosen.enabled) how.places.push_back({to_text(chosen.listen), shown.certificate, shown.key, chosen.insecure});
    if (!around_.data_dir.empty()) how.places.push_back({.where = "unix:" + socket_of(around_.data_dir)});
    local_.emplace(in, edge::anonymous);
    BV_ASSIGN(
        serving_,
        server::start(
            std::move(how), *local_, [this, &in](const edge::credential& said, server::client_handler answer) {
              in.callers().identify(said, [this, answer = std::move(answer)](const result<edge::caller>& who) {
                answer(who.map([this](const edge::caller& he) { return std::shared_ptr(local_->for_caller(he)); }));
              });
            }));
    if (!chosen.enabled) return {};
    auto bound = chosen.listen;
    bound.port = port();
    around_.log("listening", {{"address", to_text(bound)}});
    return {};
  }

  [[nodiscard]] std::uint16_t port() const override {
    return serving_ && around_.config.of<settings>().enabled ? serving_->port() : 0;
  }

  void drain() override {
    if (serving_) serving_->stop();
  }

  void measure(edge::metrics& page) const override {
    if (!serving_) return;
    const auto& seen = serving_->counts();
    const auto number = [](const auto& value) { return static_cast<double>(value.load()); };
    page.gauge("rpc_connections_open", "Open connections.", number(seen.connections_open));
    page.gauge("rpc_followers_open", "Clients that follow the log.", number(seen.followers_open));
    page.counter("rpc_connections_total", "Connections accepted.", number(seen.connections_accepted));
    page.counter("rpc_connections_refused_total", "Connections rejected at the connection limit.",
                 number(seen.connections_refused));
    page.counter("rpc_calls_total", "Calls.", number(seen.calls));
    page.counter("rpc_calls_refused_total", "Calls that were malformed or over a limit.", number(seen.calls_refused));
  }

 private:
  const edge::environment around_;
  std::optional<local_client> local_;
  std::unique_ptr<server> serving_;  // last: it ends first
};

}  // namespace

edge::protocol protocol() {
  return {.name = "rpc",
          .settings = table(),
          .listens =
              [](config::values& all) {
                auto& own = all.of<settings>();
                return own.enabled ? &own.listen : nullptr;
              },
          .said_open = [](const config::values& all) { return all.of<settings>().insecure; },
          .files = [](const config::values& all) -> std::size_t {
            return limits{}.connections_max * (all.of<settings>().enabled ? 2 : 1);
          },
          .certificate = [](const config::values& all) { return all.of<settings>().certificate; },
          .make = [](const edge::environment& around) { return std::make_unique<service>(around); }};
}

}  // namespace bv::rpc
