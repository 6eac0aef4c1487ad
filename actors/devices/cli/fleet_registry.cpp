#include "actors/devices/cli/fleet_registry.hpp"

#include <algorithm>
#include <bitvelocity/adapter/documents.hpp>
#include <chrono>
#include <set>

namespace bv::tools::devices {
namespace {

namespace json = boost::json;

constexpr double interval_s_min = 0.01, interval_s_max = 86'400, setpoint_min = -50, setpoint_max = 100;

std::string path_of(const simulated_device& device) { return "/api/bv/devices/" + device.id(); }

std::set<device_kind> kinds_in(const std::vector<simulated_device>& fleet) {
  std::set<device_kind> kinds;
  for (const auto& device : fleet) kinds.insert(device.kind());
  return kinds;
}

result<void> create_if_absent(node_api& api, const std::string& path, const json::object& fields) {
  BV_ASSIGN(const auto existing, api.find(path));
  if (!existing) BV_TRY(api.send("PUT", path, json::serialize(fields)));
  return {};
}

/// `reported` or `desired`.
json::object twin_section(const json::object& state, std::string_view name) {
  const auto* const section = access::object_in(state, name);
  return access::parse_object(section ? access::text_in(*section, "json") : "").value_or(json::object());
}

/// Ignores invalid values, which therefore stay in the twin's delta.
device_settings with_desired(device_settings settings, const json::object& desired) {
  if (const auto seconds = access::number_in(desired, "interval");
      seconds >= interval_s_min && seconds <= interval_s_max)
    settings.interval = std::chrono::round<std::chrono::milliseconds>(std::chrono::duration<double>(*seconds));
  if (const auto setpoint = access::number_in(desired, "setpoint");
      setpoint >= setpoint_min && setpoint <= setpoint_max)
    settings.setpoint = *setpoint;
  if (const auto* const on = desired.if_contains("on"); on && on->is_bool()) settings.on = on->get_bool();
  return settings;
}

/// Whole numbers are written without an exponent.
json::value json_number(double number) {
  const auto whole = static_cast<std::int64_t>(number);
  return static_cast<double>(whole) == number ? json::value(whole) : json::value(number);
}

/// Applies the desired properties and reports the result. A property without an effect is reported as it was desired.
result<void> apply_twin(node_api& api, simulated_device& device, const json::object& state) {
  auto report = twin_section(state, "desired");
  auto settings = with_desired(device.settings(), report);
  settings.disabled = access::truth_in(state, "disabled");
  device.configure(settings);
  report.emplace("firmware", "1.4.2");
  report["interval"] = json_number(std::chrono::duration<double>(settings.interval).count());
  if (device.kind() == device_kind::freezer || device.kind() == device_kind::room)
    report["setpoint"] = json_number(settings.setpoint);
  if (device.kind() == device_kind::meter) report["on"] = settings.on;
  if (settings.disabled || report == twin_section(state, "reported")) return {};
  const auto sent = api.send("POST", path_of(device) + "/reported",
                             json::serialize(json::object{{"patch", json::serialize(report)}}));
  // The twin may be full, or the device removed meanwhile. Neither should stop the other devices.
  if (sent || sent.error().code == "twin_too_large" || sent.error().kind == error_kind::not_found) return {};
  return failure(sent.error());
}

json::object rule_of(device_kind kind, duration interval) {
  const auto rule = [kind](const char* name, const char* severity, json::object condition) {
    return json::object{{"name", name},
                        {"group", group_of(kind)},
                        {"severity", severity},
                        {"raiseAfterSeconds", kind == device_kind::room ? 0 : 3},
                        {"conditions", json::array{std::move(condition)}}};
  };
  switch (kind) {
    case device_kind::freezer:
      return rule("Freezer too warm", "critical", {{"kind", "above"}, {"series", "temperature"}, {"value", -15}});
    case device_kind::room:
      return rule(
          "Thermometer silent", "warning",
          {{"kind", "silent"}, {"silentSeconds", std::max<std::int64_t>(30, 3 * interval / std::chrono::seconds{1})}});
    case device_kind::meter:
      return rule("Circuit overloaded", "warning", {{"kind", "above"}, {"series", "power"}, {"value", 2500}});
    default: return rule("Shelf nearly empty", "info", {{"kind", "below"}, {"series", "weight"}, {"value", 2.5}});
  }
}

}  // namespace

result<void> create_groups(node_api& api, const std::vector<simulated_device>& fleet) {
  for (const auto kind : kinds_in(fleet)) {
    const auto id = group_of(kind);
    BV_TRY(
        create_if_absent(api, "/api/bv/device-groups/" + id, {{"name", "Simulated " + id.substr(id.find('-') + 1)}}));
  }
  return {};
}

result<void> register_device(node_api& api, simulated_device& device) {
  BV_ASSIGN(const auto state, api.find(path_of(device)));
  if (!state) {
    const json::object fields{{"name", device.name()},
                              {"group", group_of(device.kind())},
                              {"tags", json::array{json::string(device.location())}}};
    BV_TRY(api.send("PUT", path_of(device), json::serialize(fields)));
  }
  return apply_twin(api, device, state.value_or(json::object()));
}

result<void> create_rules(node_api& api, const std::vector<simulated_device>& fleet, duration interval) {
  for (const auto kind : kinds_in(fleet))
    BV_TRY(create_if_absent(api, "/api/bv/alert-rules/" + group_of(kind), rule_of(kind, interval)));
  return {};
}

result<void> connect_shelf(node_api& api, const std::vector<simulated_device>& fleet, const std::string& sku) {
  for (const auto& device : fleet) {
    if (device.kind() != device_kind::shelf) continue;
    const json::object fields{{"device", device.id()},
                              {"series", "weight"},
                              {"sku", sku},
                              {"unitWeight", shelf_unit_weight},
                              {"tare", shelf_tare}};
    BV_TRY(api.send("PUT", "/api/bv/shelves/" + device.id(), json::serialize(fields)));
  }
  return {};
}

result<json::object> twin_follower::next_page(node_api& api) {
  BV_ASSIGN(auto page, api.send("GET",
                                "/api/"
                                "events?limit=1000&type=bv_device.desired_changed,bv_device.disabled,bv_device.enabled,"
                                "bv_device.removed&after=" +
                                    cursor_));
  cursor_ = access::text_in(page, "cursor");
  if (!page["items"].is_array() || cursor_.empty())
    return failure(error_kind::unavailable, "bad_answer", "the response is not from a node; check --url",
                   "GET /api/events");
  return page;
}

result<void> twin_follower::skip_past_events(node_api& api) {
  for (bool at_end = false; !at_end;) {
    BV_ASSIGN(const auto page, next_page(api));
    at_end = access::truth_in(page, "atEnd");
  }
  return {};
}

result<void> twin_follower::poll(node_api& api, std::vector<simulated_device>& fleet) {
  BV_ASSIGN(auto page, next_page(api));
  std::set<std::string> changed;
  for (const auto& event : page["items"].get_array())
    if (event.is_object()) changed.insert(access::text_in(event.get_object(), "partitionKey"));
  if (changed.empty()) return {};
  for (auto& device : fleet) {
    if (!changed.contains("bv_device/" + device.id())) continue;
    BV_ASSIGN(const auto state, api.find(path_of(device)));
    BV_TRY(apply_twin(api, device, state.value_or(json::object{{"disabled", true}})));
  }
  return {};
}

}  // namespace bv::tools::devices
