#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/config/table.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::tracing {

using text_map = std::map<std::string, std::string>;

struct collector_settings {
  std::string endpoint;  ///< a URL; empty: there is no collector of this format
  std::string headers;   ///< a secret reference to a text for parse_headers(); empty: none
};

/// The table `[tracing]`.
struct settings {
  std::optional<bool> enabled;  ///< unset: true if there is a collector
  double sample_ratio = 1;
  bool parent_based = true;
  collector_settings otlp, zipkin;
  std::string service_name;  ///< empty: the resource attribute `service.name`, or else "bitvelocity"
  text_map resource_attributes;
  std::string authority;  ///< PEM file; empty: the system's CAs
  bool uses_gzip = false;
  std::chrono::milliseconds timeout{10'000};
  std::chrono::milliseconds interval{1'000};
  std::size_t batch_spans_max = 512;
  std::size_t queue_spans_max = 32'768;
  std::size_t recent_spans_max = 16'384;
  text_map ignored_variables;  ///< the `OTEL_*` variables that could not be used, with the reasons

  [[nodiscard]] bool has_collector() const { return !otlp.endpoint.empty() || !zipkin.endpoint.empty(); }
  [[nodiscard]] bool records() const { return enabled.value_or(has_collector()); }
  [[nodiscard]] bool exports() const { return records() && has_collector(); }
};

config::table table();

/// `seed` must differ between processes.
runtime::tracer_options tracer_options_of(const settings& chosen, std::uint64_t seed);

/// The attributes that describe this node to a collector. They always include `service.name`.
text_map resource_of(const settings& chosen, const std::string& node_id, const std::string& version);

/// Reads `key=value,key=value`, with percent-encoding. Error `config_value`, which does not repeat the text.
result<text_map> parse_pairs(std::string_view text);
/// The same, also with one pair on each line. The pairs must be HTTP headers that the exporter does not set itself.
result<text_map> parse_headers(std::string_view text);

}  // namespace bv::tracing
