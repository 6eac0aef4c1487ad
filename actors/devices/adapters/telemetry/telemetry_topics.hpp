#pragma once

#include <bitvelocity/adapter/mqtt.hpp>
#include <memory>

#include "actors/devices/adapters/telemetry/ingestor.hpp"

namespace bv::mqtt {

/// Stores the messages of telemetry topics as points. They also reach subscribers.
std::unique_ptr<topic_service> make_telemetry_topics(telemetry::ingestor store, runtime::tracer& tracer);

}  // namespace bv::mqtt
