#include <bitvelocity/adapter/credentials.hpp>
#include <bitvelocity/adapter/http.hpp>
#include <bitvelocity/adapter/mqtt.hpp>
#include <bitvelocity/adapter/protocol.hpp>

#include "actors/devices/adapters/credential_routes.hpp"
#include "actors/devices/adapters/device_credentials.hpp"
#include "actors/devices/adapters/protocols.hpp"
#include "actors/devices/adapters/twin_topics.hpp"
#include "actors/devices/contracts/device.hpp"
#include "actors/devices/contracts/device_principal.hpp"

namespace bv::devices {
namespace {

bool hosts_devices(const edge::door& door) {
  return door.contracts().find(device::contract::reflection().name()) != nullptr;
}

/// A device that is registered again after a removal has the same principal, but must not resume the old sessions.
void add_generation(edge::door& door, mqtt::login admitted, mqtt::login_handler done) {
  using contract = device::contract;
  const auto type = contract::reflection().name();
  auto entity = entity_key::make(admitted.tenant, type, device_of(admitted.principal).value_or(""));
  if (!entity || !hosts_devices(door)) return done(std::move(admitted));
  door.log().entities.view({.entity = *std::move(entity)}, [admitted = std::move(admitted), done = std::move(done)](
                                                               const result<runtime::entity_view>& seen) mutable {
    device::state state;
    const auto read = seen.and_then([&](const auto& view) { return contract::decode(view.state, state); });
    admitted.generation = state.generation;
    done(read ? std::move(admitted) : mqtt::login{mqtt::verdict_of(read.error())});
  });
}

void extend_broker(mqtt::extensions& broker) {
  broker.client_kinds.push_back(
      {.principal_prefix = std::string(principal_prefix), .topic_root = "devices", .admit = add_generation});
  for (const auto make : {mqtt::make_twin_patches, mqtt::make_twin_deltas})
    broker.topic_services.emplace_back([make](edge::door& door) { return hosts_devices(door) ? make(door) : nullptr; });
}

class service final : public edge::service {
 public:
  explicit service(const edge::environment& around) : http_(around.http), config_(around.config) {}

  result<void> equip(edge::node_behind& node, edge::door_options& options) override {
    if (node.mqtt_extensions) extend_broker(*node.mqtt_extensions);
    if (node.add_credential_source) node.add_credential_source(access::device_credentials());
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
    if (!http_ || !hosts_devices(in)) return {};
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
