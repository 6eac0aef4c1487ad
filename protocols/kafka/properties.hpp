// How the config becomes librdkafka's properties. Our defaults come first, then the operator's `[kafka.properties]`,
// then what the delivery guarantees depend on.
#pragma once

#include <string>

#include "protocols/kafka/settings.hpp"

namespace bv::kafka {

/// Secrets are still given by their location.
property_map event_producer_properties(const settings& kafka);
property_map dead_letter_producer_properties(const settings& kafka);
property_map consumer_properties(const settings& kafka, const incoming_settings& incoming);

/// Whether the property's value is the location of a secret.
bool is_secret_property(const std::string& name);

/// One entry of `[kafka.properties]`. Error `config_value`, which does not repeat a secret.
result<void> check_property(const std::string& name, const std::string& value);
/// These two make clients without brokers or credentials, so they open no connection.
config::problems check_property_combination(const settings& kafka);
config::problems check_tls_files(const settings& kafka);

}  // namespace bv::kafka
