#pragma once

#include "protocols/connector/sink.hpp"
#include "protocols/kafka/client_options.hpp"
#include "protocols/kafka/settings.hpp"

namespace bv::kafka {

/// Sinks that send events to the connector's topic, keyed by entity. They supply the `wake` of `options`.
connector::sink_factory event_sinks(const settings& kafka, outgoing_settings outgoing, client_options options);

}  // namespace bv::kafka
