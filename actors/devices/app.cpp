#include "actors/app.hpp"

#include "actors/devices/adapters/protocols.hpp"

namespace bv::apps {

app devices() {
  return {.domains = {"bv_devices", "bv_telemetry"}, .protocols = {bv::devices::protocol(), telemetry::protocol()}};
}

}  // namespace bv::apps
