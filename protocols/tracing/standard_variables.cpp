// From OpenTelemetry's "Environment Variable Specification" and "OpenTelemetry Protocol Exporter": an empty variable is
// unset, names of choices ignore case, a variable for traces overrides the one for all signals, and an invalid value
// causes a warning and is ignored. Such variables are often set for every process of a machine, so none of them may keep a
// node from starting.
#include "protocols/tracing/standard_variables.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>

#include "base/text/split.hpp"
#include "protocols/http/core/field_list.hpp"
#include "protocols/tracing/settings.hpp"

namespace bv::tracing {
namespace {

struct otel_variable {
  std::string name, value;

  [[nodiscard]] std::string lowercase() const {
    auto text = value;
    for (char& c : text)
      if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    return text;
  }
};

class otel_reader {
 public:
  otel_reader(config::values& values, const config::variable_list& variables)
      : values_(values), chosen_(values.of<settings>()), variables_(variables) {}

  void read() {
    read_resource();
    read_sampler();
    read_batching();
    read_endpoints();
    read_transport();
    if (const auto disabled = find("OTEL_SDK_DISABLED")) {
      if (disabled->lowercase() == "true")
        chosen_.enabled = false;
      else if (disabled->lowercase() != "false")
        ignore(*disabled, "it must be true or false");
    }
  }

 private:
  [[nodiscard]] std::optional<otel_variable> find(const std::string& name) const {
    for (const auto& [key, value] : variables_) {
      if (key != name) continue;
      // An environment file with Windows line ends leaves a carriage return.
      const auto text = http::trim(std::string_view(value).substr(0, value.find_last_not_of("\r\n") + 1));
      if (!text.empty()) return otel_variable{name, std::string(text)};
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<otel_variable> find_otlp(const std::string& suffix) const {
    const auto for_traces = find("OTEL_EXPORTER_OTLP_TRACES_" + suffix);
    return for_traces ? for_traces : find("OTEL_EXPORTER_OTLP_" + suffix);
  }

  void ignore(const otel_variable& variable, const std::string& reason) {
    chosen_.ignored_variables[variable.name] = reason;
  }

  /// Checks and stores the value as the config file's reader would. Returns whether it was valid.
  bool store(std::string_view key, const otel_variable& source, const config::value& value) {
    const auto stored = std::ranges::find(table_.keys, key, &config::key::name)->store(values_, value);
    if (!stored) ignore(source, stored.error().message);
    return stored.has_value();
  }

  template <class Number>
  void store_number(std::string_view key, const std::optional<otel_variable>& source) {
    if (!source) return;
    Number number{};
    const char* const end = source->value.data() + source->value.size();
    const auto parsed = std::from_chars(source->value.data(), end, number);
    if (parsed.ec != std::errc{} || parsed.ptr != end)
      return ignore(*source, config::quoted(source->value) + " is not a valid number");
    store(key, *source, number);
  }

  void read_resource() {
    if (const auto attributes = find("OTEL_RESOURCE_ATTRIBUTES")) {
      const auto pairs = parse_pairs(attributes->value);
      if (!pairs) ignore(*attributes, pairs.error().message);
      for (const auto& [key, value] : pairs.value_or(text_map{}))
        (key == "service.name" ? chosen_.service_name : chosen_.resource_attributes[key]) = value;
    }
    if (const auto name = find("OTEL_SERVICE_NAME")) store("service_name", *name, name->value);
  }

  void read_sampler() {
    constexpr std::string_view prefix = "parentbased_";
    const auto sampler = find("OTEL_TRACES_SAMPLER"), argument = find("OTEL_TRACES_SAMPLER_ARG");
    if (!sampler) {
      if (argument) ignore(*argument, "it needs OTEL_TRACES_SAMPLER=parentbased_traceidratio");
      return;
    }
    const bool parent_based = sampler->lowercase().starts_with(prefix);
    const auto root = sampler->lowercase().substr(parent_based ? prefix.size() : 0);
    if (root != "always_on" && root != "always_off" && root != "traceidratio")
      return ignore(*sampler,
                    "it must be always_on, always_off or traceidratio, with or without the prefix parentbased_");
    chosen_.parent_based = parent_based;
    chosen_.sample_ratio = root == "always_off" ? 0 : 1;
    if (root == "traceidratio") store_number<double>("sample_ratio", argument);
  }

  void read_batching() {
    store_number<std::int64_t>("interval_ms", find("OTEL_BSP_SCHEDULE_DELAY"));
    store_number<std::int64_t>("queue_spans_max", find("OTEL_BSP_MAX_QUEUE_SIZE"));
    store_number<std::int64_t>("batch_spans_max", find("OTEL_BSP_MAX_EXPORT_BATCH_SIZE"));
  }

  /// Unlike in the config file, a URL without a path means the path `/`.
  bool store_exact_url(std::string_view key, const otel_variable& url) {
    const bool has_path = url.value.find_first_of("/?", url.value.find("//") + 2) != std::string::npos;
    return store(key, url, has_path ? url.value : url.value + "/");
  }

  /// Returns false if the variables name a collector that cannot be used.
  bool read_otlp_endpoint() {
    if (const auto protocol = find_otlp("PROTOCOL"); protocol && protocol->lowercase() != "http/protobuf") {
      // A gRPC endpoint has another port, while an HTTP endpoint accepts both encodings.
      const bool is_grpc = protocol->lowercase() == "grpc";
      ignore(*protocol, is_grpc ? "only http/protobuf is supported, so the OTLP endpoint variables are ignored too"
                                : "only http/protobuf is supported");
      if (is_grpc) return false;
    }
    if (const auto url = find("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT")) return store_exact_url("otlp_endpoint", *url);
    const auto base = find("OTEL_EXPORTER_OTLP_ENDPOINT");
    return !base ||
           store("otlp_endpoint", *base, base->value + (base->value.ends_with('/') ? "v1/traces" : "/v1/traces"));
  }

  /// Nothing if the variable is unset or invalid.
  std::optional<std::set<std::string>> selected_exporters() {
    const auto list = find("OTEL_TRACES_EXPORTER");
    if (!list) return std::nullopt;
    std::set<std::string> names;
    for (const auto& entry : split(list->lowercase(), ',')) {
      const auto name = http::trim(entry);
      if (name != "otlp" && name != "zipkin" && name != "none") {
        ignore(*list, "it must be otlp, zipkin, both with a comma, or none");
        return std::nullopt;
      }
      names.emplace(name);
    }
    return names;
  }

  void read_endpoints() {
    const auto selected = selected_exporters();
    const auto select = [&](const char* name, bool is_usable, std::string& endpoint, const char* standard_url) {
      if (!selected) return;
      if (!selected->contains(name))
        endpoint.clear();
      else if (is_usable && endpoint.empty())
        endpoint = standard_url;
    };
    const auto zipkin_url = find("OTEL_EXPORTER_ZIPKIN_ENDPOINT");
    select("otlp", read_otlp_endpoint(), chosen_.otlp.endpoint, "http://localhost:4318/v1/traces");
    select("zipkin", !zipkin_url || store_exact_url("zipkin_endpoint", *zipkin_url), chosen_.zipkin.endpoint,
           "http://localhost:9411/api/v2/spans");
  }

  void read_transport() {
    store_number<std::int64_t>("timeout_ms", find("OTEL_BSP_EXPORT_TIMEOUT"));
    if (!chosen_.zipkin.endpoint.empty())
      store_number<std::int64_t>("timeout_ms", find("OTEL_EXPORTER_ZIPKIN_TIMEOUT"));
    if (chosen_.otlp.endpoint.empty()) return;
    store_number<std::int64_t>("timeout_ms", find_otlp("TIMEOUT"));
    if (const auto compression = find_otlp("COMPRESSION")) store("compression", *compression, compression->lowercase());
    if (const auto certificate = find_otlp("CERTIFICATE")) store("authority", *certificate, certificate->value);
    if (const auto headers = find_otlp("HEADERS")) {
      if (const auto parsed = parse_headers(headers->value))
        chosen_.otlp.headers = "env:" + headers->name;
      else
        ignore(*headers, parsed.error().message);
    }
    for (const char* const suffix : {"CLIENT_CERTIFICATE", "CLIENT_KEY"})
      if (const auto file = find_otlp(suffix)) ignore(*file, "client certificates are not supported");
  }

  const config::table table_ = table();
  config::values& values_;
  settings& chosen_;
  const config::variable_list& variables_;
};

}  // namespace

void read_standard_variables(config::values& values, const config::variable_list& variables) {
  otel_reader(values, variables).read();
}

}  // namespace bv::tracing
