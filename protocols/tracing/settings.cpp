#include "protocols/tracing/settings.hpp"

#include <algorithm>
#include <array>

#include "base/schema/validation.hpp"
#include "base/text/percent.hpp"
#include "base/text/split.hpp"
#include "protocols/access/config/secrets.hpp"
#include "protocols/http/core/field_list.hpp"
#include "protocols/http/core/message.hpp"
#include "protocols/http_client/authorities.hpp"
#include "protocols/http_client/guard.hpp"
#include "protocols/tracing/standard_variables.hpp"

namespace bv::tracing {
namespace {

result<std::string> decode_list_part(std::string_view text) {
  if (auto decoded = percent_decoded(text)) return std::move(*decoded);
  return config::refused("a % must be followed by two hexadecimal digits; write a literal one as %25");
}

/// Protobuf parsers reject a whole request if one of its strings is not UTF-8.
result<std::string> parse_resource_text(std::string_view text) {
  if (!schema::is_utf8(text)) return config::refused("it must be UTF-8");
  return std::string(text);
}

result<text_map> read_pairs(const std::vector<std::string>& entries, bool is_encoded) {
  const auto read_part = [is_encoded](std::string_view part) -> result<std::string> {
    if (!is_encoded) return parse_resource_text(http::trim(part));
    BV_ASSIGN(const auto decoded, decode_list_part(http::trim(part)));
    return parse_resource_text(decoded);
  };
  text_map pairs;
  for (const std::string_view entry : entries) {
    if (http::trim(entry).empty()) continue;
    const auto equals = entry.find('=');
    BV_ASSIGN(const auto key, read_part(entry.substr(0, equals)));
    if (equals == std::string_view::npos || key.empty()) return config::refused("each entry must be KEY=VALUE");
    BV_ASSIGN(pairs[key], read_part(entry.substr(equals + 1)));
  }
  return pairs;
}

result<text_map> parse_attribute_list(const std::vector<std::string>& entries) { return read_pairs(entries, false); }

/// The error does not repeat the text, which may contain a token.
result<std::string> parse_collector_url(std::string_view text) {
  if (text.empty() || http_client::parse_foreign_url(text)) return std::string(text);
  return config::refused("it must be http://HOST[:PORT][/PATH] or https://..., without a user name or a password");
}

config::problems check_collector_authority(const settings& chosen) {
  if (chosen.authority.empty()) return {};
  // This only loads the file; it opens no connection.
  const auto session = http_client::authorities(chosen.authority).session_with("localhost");
  if (session) return {};
  return {{error_kind::invalid, "config_value", session.error().message, "authority"}};
}

}  // namespace

result<text_map> parse_pairs(std::string_view text) { return read_pairs(split(text, ','), true); }

result<text_map> parse_headers(std::string_view text) {
  constexpr std::array<std::string_view, 6> reserved{"Connection", "Content-Encoding", "Content-Length", "Content-Type",
                                                     "Host",       "Transfer-Encoding"};
  const auto is_name_character = [](char c) {
    return c > ' ' && c < 0x7f && std::string_view("\"(),/:;<=>?@[\\]{}").find(c) == std::string_view::npos;
  };
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  std::string one_line(text);
  std::ranges::replace_if(
      one_line, [](char c) { return c == '\r' || c == '\n'; }, ',');
  BV_ASSIGN(auto headers, parse_pairs(one_line));
  for (const auto& [name, value] : headers) {
    if (!std::ranges::all_of(name, is_name_character) || std::ranges::any_of(value, is_control))
      return config::refused("a header must be NAME=VALUE, not NAME: VALUE, and have only characters that HTTP allows");
    for (const auto own : reserved)
      if (http::same_token(name, own)) return config::refused("the header " + std::string(own) + " cannot be set");
  }
  return headers;
}

config::table table() {
  using std::chrono::milliseconds;
  constexpr std::int64_t spans_max = 1'000'000;
  const auto url = config::text("http://HOST[:PORT][/PATH], or with https", parse_collector_url);
  const auto secret = config::text("file:PATH, env:NAME or vault:MOUNT/PATH#FIELD", access::parse_secret_place);
  config::table made =
      config::table_of<settings>("tracing")
          .key("enabled", config::boolean(), &settings::enabled)
          .key("sample_ratio", config::ratio(), &settings::sample_ratio)
          .key("parent_based", config::boolean(), &settings::parent_based)
          .key(
              "otlp_endpoint", url, [](auto& chosen) -> auto& { return chosen.otlp.endpoint; })
          .key(
              "otlp_headers", secret, [](auto& chosen) -> auto& { return chosen.otlp.headers; })
          .key(
              "zipkin_endpoint", url, [](auto& chosen) -> auto& { return chosen.zipkin.endpoint; })
          .key(
              "zipkin_headers", secret, [](auto& chosen) -> auto& { return chosen.zipkin.headers; })
          .key("service_name", config::text("a name", parse_resource_text), &settings::service_name)
          .key("resource_attributes", config::list("a list of KEY=VALUE", parse_attribute_list),
               &settings::resource_attributes)
          .key("authority", config::file(), &settings::authority)
          .key("compression", config::choice<bool>(R"("none" or "gzip")", {{"none", false}, {"gzip", true}}),
               &settings::uses_gzip)
          .key("timeout_ms", config::span<milliseconds>(10, 600'000), &settings::timeout)
          .key("interval_ms", config::span<milliseconds>(1, 600'000), &settings::interval)
          .key("batch_spans_max", config::integer(1, 16'384), &settings::batch_spans_max)
          .key("queue_spans_max", config::integer(1, spans_max), &settings::queue_spans_max)
          .key("recent_spans_max", config::integer(0, spans_max), &settings::recent_spans_max)
          .files(check_collector_authority);
  made.read_standard_variables = read_standard_variables;
  return made;
}

runtime::tracer_options tracer_options_of(const settings& chosen, std::uint64_t seed) {
  return {.enabled = chosen.records(),
          .sampling = {.ratio = chosen.sample_ratio, .parent_based = chosen.parent_based},
          .queued_spans_max = chosen.exports() ? chosen.queue_spans_max : 0,
          .recent_spans_max = chosen.recent_spans_max,
          .seed = seed};
}

text_map resource_of(const settings& chosen, const std::string& node_id, const std::string& version) {
  auto resource = chosen.resource_attributes;
  if (!chosen.service_name.empty()) resource["service.name"] = chosen.service_name;
  if (resource["service.name"].empty()) resource["service.name"] = "bitvelocity";
  resource.try_emplace("service.instance.id", node_id);
  resource.try_emplace("service.version", version);
  return resource;
}

}  // namespace bv::tracing
