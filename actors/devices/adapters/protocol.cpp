#include "protocols/edge/protocol.hpp"

#include "actors/devices/contracts/device.hpp"
#include "protocols/access/config/settings.hpp"
#include "actors/devices/adapters/credential_routes.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/http/places.hpp"

namespace bv::devices {
namespace {

class service final : public edge::service {
 public:
  explicit service(const edge::environment& around) : http_(around.http), config_(around.config) {}

  result<void> equip(edge::node_behind& node, edge::door_options& options) override {
    provisioning_.entities = &node.entities;
    const auto& checks = options.guarded.with;  // of the protocol `access`, which is equipped first
    if (!checks.verifies) return {};
    provisioning_.limits = checks.limits;
    provisioning_.audit = checks.audit;
    provisioning_.has_tenant = [config = config_](std::string_view name) {
      return config.of<access::settings>().has_tenant(name);
    };
    return {};
  }

  result<void> serve(edge::door& in) override {
    if (!http_ || !in.contracts().find(device::contract::reflection().name())) return {};
    return add_credential_routes(http_->routes, in.entities(), provisioning_);
  }

 private:
  http::places* const http_;
  const config::values config_;
  provisioning_options provisioning_;
};

}  // namespace

edge::protocol protocol() {
  return {.name = "devices", .make = [](const edge::environment& around) { return std::make_unique<service>(around); }};
}

}  // namespace bv::devices
