#include "protocols/connector/settings.hpp"

#include "base/entity_key.hpp"
#include "base/schema/validation.hpp"

namespace bv::connector {
namespace {

constexpr std::size_t event_filters_max = 100;

result<std::vector<std::string>> parse_event_filters(const std::vector<std::string>& filters) {
  if (filters.size() <= event_filters_max) return filters;
  return config::refused("it can have at most " + std::to_string(event_filters_max) + " entries");
}

result<std::string> parse_event_source(std::string_view text) {
  if (schema::pattern("[!-~]{1,200}").matches(text)) return std::string(text);
  return config::refused("it must be a URI reference of at most 200 characters, such as \"/app/eu\"");
}

result<std::string> parse_event_tenant(std::string_view text) {
  if (text == "*" || entity_key::make(text, "type", "id")) return std::string(text);
  return config::refused("it must be the name of a tenant, or \"*\" for all tenants");
}

}  // namespace

result<void> check_name(std::string_view name) {
  if (schema::pattern("[a-z][a-z0-9_-]{0,63}").matches(name)) return {};
  return config::refused(
      "a connector's name has up to 64 lowercase letters, digits, '_' and '-', and starts with a letter");
}

config::problems check(const outgoing_settings& settings) {
  if (!settings.events.empty()) return {};
  return {{error_kind::invalid, "config_value", R"(it needs events, such as ["note", "task.completed"])", ""}};
}

config::form<std::vector<std::string>> events_form() {
  return config::list("a list of event filters", parse_event_filters);
}

config::form<envelope_format> envelope_form() {
  return config::choice<envelope_format>("bitvelocity, cloudevents or cloudevents-binary",
                                         {{"bitvelocity", envelope_format::bitvelocity},
                                          {"cloudevents", envelope_format::cloudevents},
                                          {"cloudevents-binary", envelope_format::cloudevents_binary}});
}

config::form<std::string> source_form() { return config::text("a URI reference", parse_event_source); }

config::form<start_position> start_form() {
  return config::choice<start_position>("end or beginning",
                                        {{"end", start_position::end}, {"beginning", start_position::beginning}});
}

config::form<std::string> tenant_form() { return config::text("a tenant, or *", parse_event_tenant); }

}  // namespace bv::connector
