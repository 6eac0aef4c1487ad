// Telemetry over HTTP (docs/apps/telemetry.md). The MQTT broker has an ingestor of its own, with the same arrival clock.
#include "protocols/edge/protocol.hpp"

#include "protocols/edge/door/door.hpp"
#include "actors/devices/adapters/telemetry/endpoints.hpp"

namespace bv::telemetry {
namespace {

class service final : public edge::service {
 public:
  explicit service(edge::environment env) : env_(std::move(env)) {}

  result<void> serve(edge::door& in) override {
    store_.emplace(in.entities(), in.log().entities, env_.config);
    return store_->available() && env_.http ? add_routes(*env_.http, in.entities(), *store_) : result<void>{};
  }

  void measure(edge::metrics& page) const override {
    if (store_ && store_->available()) store_->measure(page, "telemetry_http");
  }

 private:
  const edge::environment env_;
  std::optional<ingestor> store_;
};

}  // namespace

edge::protocol protocol() {
  return {.name = "telemetry",
          .settings = config::table_of<ingestion_settings>("ingestion")
                          .key("profiles", config::list("a list of profiles, such as [\"tasmota\"]", parse_profiles),
                               &ingestion_settings::profiles),
          .make = [](const edge::environment& env) { return std::make_unique<service>(env); }};
}

}  // namespace bv::telemetry
