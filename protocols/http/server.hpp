#pragma once

#include <cstdint>
#include <memory>

#include "protocols/edge/environment.hpp"
#include "protocols/edge/service.hpp"
#include "protocols/http/core/counters.hpp"

namespace bv::http {

/// The node's HTTP port: health, readiness, metrics, and the paths of whoever else lives on it. As http::settings says.
class server final : public edge::service {
 public:
  explicit server(edge::environment around);
  /// drain(), stop()
  ~server() override;

  /// Answers health checks, and says why there is nothing else yet. Errors: `bad_listen_address`, `listen_failed`.
  result<void> wait(std::function<error()> why) override;
  /// As wait(); and `route_taken`, if somebody has /healthz, /readyz or /metrics.
  result<void> serve(edge::door& in) override;

  [[nodiscard]] std::uint16_t port() const override;
  /// Null before there is a port.
  [[nodiscard]] const counters* counts() const;
  http::places* places() override;
  /// For connections that are open, too; a live stream keeps the buffer that it has.
  void take_up(const config::values& chosen) override;
  void measure(edge::metrics& page) const override;

  /// From here on /readyz says no, so that a balancer sends nothing more.
  void announce_stop() override;
  void drain() override;
  void stop() override;

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::http
