// https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/spec.md and its Kafka and AMQP bindings.
#include "protocols/connector/headers.hpp"

#include <array>

#include "base/schema/json/json.hpp"

namespace bv::connector {
namespace {

constexpr std::array binary_attributes{"specversion", "id",       "source",       "type",         "subject",
                                       "time",        "tenantid", "partitionkey", "entityversion"};

}  // namespace

std::string_view content_type(envelope_format format) {
  return format == envelope_format::cloudevents ? "application/cloudevents+json" : "application/json";
}

header_builder::header_builder(const outgoing_settings& settings, std::string_view attribute_prefix)
    : source_(settings.source) {
  if (settings.envelope != envelope_format::cloudevents_binary) return;
  attribute_names_.reserve(binary_attributes.size());
  for (const auto* const name : binary_attributes) attribute_names_.push_back(std::string(attribute_prefix) + name);
}

std::span<const header> header_builder::headers_of(const message& event) {
  headers_.clear();
  if (!event.traceparent.empty()) headers_.push_back({"traceparent", event.traceparent});
  if (!event.tracestate.empty()) headers_.push_back({"tracestate", event.tracestate});
  if (!event.correlation_id.empty()) headers_.push_back({"correlation-id", event.correlation_id});
  if (attribute_names_.empty()) return headers_;
  time_ = schema::instant_text(event.time, schema::instants::milliseconds);
  version_ = std::to_string(event.version);
  const std::array<std::string_view, binary_attributes.size()> values{
      "1.0", event.id, source_, event.type, event.key, time_, event.tenant, event.key, version_};
  for (std::size_t i = 0; i < values.size(); ++i) headers_.push_back({attribute_names_[i], values[i]});
  return headers_;
}

}  // namespace bv::connector
