// covers: protocols/tracing/settings.cpp, protocols/tracing/standard_variables.cpp
#include <doctest/doctest.h>

#include "base/text/percent.hpp"
#include "protocols/tracing/settings.hpp"
#include "runtime/random.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::tracing {
namespace {

settings tracing_settings_of(const std::string& keys, const tools::environment& variables = {}) {
  const auto config = tools::read_config("[tracing]\n" + keys, "node.toml", variables, tools::whole_program());
  if (!config) FAIL(tools::to_text(config.error()));
  return config->of<settings>();
}

std::string tracing_problem_of(const std::string& keys) {
  const auto config = tools::read_config("[tracing]\n" + keys, "node.toml", {}, tools::whole_program());
  REQUIRE_FALSE(config.has_value());
  return tools::to_text(config.error());
}

}  // namespace

TEST_CASE("tracing config: an endpoint enables tracing, and only an endpoint creates a queue") {
  const std::string endpoint = "otlp_endpoint = 'http://collector.invalid:4318'\n";
  CHECK_FALSE(tracer_options_of(tracing_settings_of(""), 1).enabled);
  const auto console_only = tracer_options_of(tracing_settings_of("enabled = true"), 1);
  CHECK(console_only.enabled);
  CHECK(console_only.queued_spans_max == 0);
  const auto exported = tracer_options_of(tracing_settings_of(endpoint + "queue_spans_max = 7"), 1);
  CHECK(exported.enabled);
  CHECK(exported.queued_spans_max == 7);
  CHECK_FALSE(tracing_settings_of(endpoint + "enabled = false").exports());
  CHECK_FALSE(tracing_settings_of(endpoint + "enabled = true", {{"OTEL_SDK_DISABLED", "TRUE"}}).records());
}

TEST_CASE("tracing config: the ratio is a number from 0 to 1") {
  CHECK(tracing_settings_of("sample_ratio = 0.25").sample_ratio == 0.25);
  CHECK(tracing_settings_of("sample_ratio = 0").sample_ratio == 0);
  CHECK(tracing_settings_of("", {{"BV_TRACING_SAMPLE_RATIO", "0.5"}}).sample_ratio == 0.5);
  for (const std::string value : {"5", "-0.1", "nan", "'0.5'", "true"})
    CHECK(tracing_problem_of("sample_ratio = " + value).starts_with("node.toml:2: [tracing] sample_ratio"));
}

TEST_CASE("tracing config: errors do not repeat credentials") {
  for (const char* const keys :
       {"otlp_endpoint = 'https://ada:hunter2@collector.invalid'", "otlp_headers = 'key=hunter2'"})
    CHECK(tracing_problem_of(keys).find("hunter2") == std::string::npos);
}

TEST_CASE("tracing config: OTEL variables override the file, and BV variables override both") {
  const std::string file = "service_name = 'file'\nresource_attributes = ['zone=a', 'team=50%']";
  tools::environment variables{{"OTEL_RESOURCE_ATTRIBUTES", "service.name=attribute, zone = b%2Cc"}};
  const auto resource = [&] { return resource_of(tracing_settings_of(file, variables), "n1", "1.0"); };
  const text_map expected{{"service.instance.id", "n1"},
                          {"service.name", "attribute"},
                          {"service.version", "1.0"},
                          {"team", "50%"},
                          {"zone", "b,c"}};
  CHECK(resource() == expected);
  variables.emplace_back("OTEL_SERVICE_NAME", "otel");
  CHECK(resource().at("service.name") == "otel");
  variables.emplace(variables.begin(), "BV_TRACING_SERVICE_NAME", "bv");
  CHECK(resource().at("service.name") == "bv");
}

TEST_CASE("tracing config: endpoints follow OpenTelemetry's rules") {
  const auto otlp_url = [](const tools::environment& variables) {
    return tracing_settings_of("", variables).otlp.endpoint;
  };
  const tools::environment::value_type base{"OTEL_EXPORTER_OTLP_ENDPOINT", "http://a.invalid/otel"};
  CHECK(otlp_url({base}) == "http://a.invalid/otel/v1/traces");
  CHECK(otlp_url({{base.first, "http://a.invalid/"}}) == "http://a.invalid/v1/traces");
  CHECK(otlp_url({base, {"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "http://b.invalid"}}) == "http://b.invalid/");
  CHECK(otlp_url({base, {"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", ""}}) == "http://a.invalid/otel/v1/traces");
  CHECK(otlp_url({base, {"OTEL_TRACES_EXPORTER", "none"}}).empty());
  CHECK(otlp_url({base, {"OTEL_TRACES_EXPORTER", "otlp"}, {"OTEL_EXPORTER_OTLP_PROTOCOL", "grpc"}}).empty());
  const auto both = tracing_settings_of("", {{"OTEL_TRACES_EXPORTER", "OTLP, zipkin"}});
  CHECK(both.otlp.endpoint == "http://localhost:4318/v1/traces");
  CHECK(both.zipkin.endpoint == "http://localhost:9411/api/v2/spans");
}

TEST_CASE("tracing config: each standard sampler is a ratio, with or without the parent's decision") {
  const auto sampler = [](const char* name) {
    const auto chosen =
        tracing_settings_of("sample_ratio = 0.5", {{"OTEL_TRACES_SAMPLER", name}, {"OTEL_TRACES_SAMPLER_ARG", "0.25"}});
    return std::pair(chosen.sample_ratio, chosen.parent_based);
  };
  CHECK(sampler("always_on") == std::pair(1.0, false));
  CHECK(sampler("parentbased_always_off") == std::pair(0.0, true));
  CHECK(sampler("traceidratio") == std::pair(0.25, false));
  CHECK(sampler("ParentBased_TraceIdRatio") == std::pair(0.25, true));
  CHECK(sampler("jaeger_remote") == std::pair(0.5, true));
}

TEST_CASE("tracing config: an invalid OTEL variable is reported and changes nothing") {
  const tools::environment invalid{{"OTEL_BSP_MAX_QUEUE_SIZE", "-1"},
                                   {"OTEL_BSP_SCHEDULE_DELAY", "5s"},
                                   {"OTEL_EXPORTER_OTLP_COMPRESSION", "zstd"},
                                   {"OTEL_EXPORTER_OTLP_ENDPOINT", "b.invalid:4318"},
                                   {"OTEL_EXPORTER_OTLP_HEADERS", "key=a%0D%0AHost: b"},
                                   {"OTEL_EXPORTER_OTLP_HEADERS", "content-length=1"},
                                   {"OTEL_RESOURCE_ATTRIBUTES", "a=1,b"},
                                   {"OTEL_RESOURCE_ATTRIBUTES", "a=%ff"},
                                   {"OTEL_SDK_DISABLED", "1"},
                                   {"OTEL_TRACES_EXPORTER", "console"}};
  const std::string file = "otlp_endpoint = 'http://a.invalid'";
  config::values expected, actual;
  expected.of<settings>() = tracing_settings_of(file);
  const auto keys = table().keys;
  for (const auto& variable : invalid) {
    CAPTURE(variable.second);
    actual.of<settings>() = tracing_settings_of(file, {variable});
    CHECK(actual.of<settings>().ignored_variables.contains(variable.first));
    for (const auto& key : keys) CHECK(key.same(expected, actual));
  }
}

TEST_CASE("tracing config: variables and headers may have Windows line ends") {
  const auto chosen =
      tracing_settings_of("", {{"OTEL_EXPORTER_OTLP_ENDPOINT", "http://a.invalid\r"}, {"OTEL_SDK_DISABLED", "true\r"}});
  CHECK(chosen.otlp.endpoint == "http://a.invalid/v1/traces");
  CHECK_FALSE(chosen.records());
  CHECK(parse_headers("a=1\r\nb=2,c=3\r\n").value() == text_map{{"a", "1"}, {"b", "2"}, {"c", "3"}});
}

TEST_CASE("tracing config: percent-encoded pairs are read back as they were written") {
  constexpr std::string_view alphabet = "ab ,=%+;\t\"";
  runtime::random_source random(43);
  const auto random_text = [&] {
    std::string text;
    for (auto size = 1 + random.next() % 6; size > 0; --size) text += alphabet[random.next() % alphabet.size()];
    return text;
  };
  for (int round = 0; round < 200; ++round) {
    text_map pairs;
    for (auto count = random.next() % 4; count > 0; --count) pairs[random_text()] = random_text();
    std::string text;
    for (const auto& [key, value] : pairs) {
      append_percent_encoded(text, key);
      append_percent_encoded(text += " = ", value);
      text += ", ";
    }
    CAPTURE(text);
    CHECK(parse_pairs(text).value() == pairs);
  }
}

}  // namespace bv::tracing
