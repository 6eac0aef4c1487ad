#pragma once

#include <bitvelocity/adapter/protocol.hpp>

namespace bv::devices {
/// Device credentials with their routes, and twins over MQTT.
edge::protocol protocol();
}  // namespace bv::devices

namespace bv::telemetry {
/// Ingestion over HTTP and MQTT, and the table `[ingestion]`.
edge::protocol protocol();
}  // namespace bv::telemetry
