#include "protocols/edge/protocol.hpp"

#include "actors/domains/devices/contracts/device.hpp"
#include "protocols/devices/credential_routes.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/http/places.hpp"

namespace bv::devices {
namespace {

class service final : public edge::service {
 public:
  explicit service(http::places* http) : http_(http) {}

  result<void> equip(edge::node_behind& node, edge::door_options&) override {
    entities_ = &node.entities;
    return {};
  }

  result<void> serve(edge::door& in) override {
    if (!http_ || !in.contracts().find(device::contract::reflection().name())) return {};
    return add_credential_routes(http_->routes, in.entities(), *entities_);
  }

 private:
  http::places* const http_;
  runtime::gateway* entities_ = nullptr;
};

}  // namespace

edge::protocol protocol() {
  return {.name = "devices",
          .make = [](const edge::environment& around) { return std::make_unique<service>(around.http); }};
}

}  // namespace bv::devices
