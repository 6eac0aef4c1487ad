// Telemetry over HTTP and MQTT (docs/apps/telemetry.md). Each has an ingestor of its own, with the same arrival clock.
#include <algorithm>
#include <bitvelocity/adapter/mqtt.hpp>
#include <bitvelocity/adapter/protocol.hpp>

#include "actors/devices/adapters/protocols.hpp"
#include "actors/devices/adapters/telemetry/endpoints.hpp"
#include "actors/devices/adapters/telemetry/formats/point_writer.hpp"
#include "actors/devices/adapters/telemetry/remote_read.hpp"
#include "actors/devices/adapters/telemetry/telemetry_topics.hpp"

namespace bv::telemetry {
namespace {

class service final : public edge::service {
 public:
  explicit service(edge::environment env) : env_(std::move(env)) {}

  result<void> equip(edge::node_behind& node, edge::door_options&) override {
    if (!node.mqtt_extensions) return {};
    node.mqtt_extensions->topic_services.emplace_back([this](edge::door& door) {
      return mqtt::make_telemetry_topics({door.entities(), door.log().entities, env_.config},
                                         door.entities().tracing());
    });
    return {};
  }

  result<void> serve(edge::door& in) override {
    store_.emplace(in.entities(), in.log().entities, env_.config);
    if (!store_->available() || !env_.http) return {};
    BV_TRY(add_remote_read(env_.http->routes, in));
    return add_routes(*env_.http, in.entities(), *store_, env_.config.of<edge::shares>());
  }

  void measure(edge::metrics& page) const override {
    if (store_ && store_->available()) store_->measure(page, "telemetry_http");
  }

 private:
  const edge::environment env_;
  std::optional<ingestor> store_;
};

result<std::vector<std::string>> parse_device_tags(const std::vector<std::string>& keys) {
  constexpr std::size_t keys_max = 8;
  const auto is_plain = [](const std::string& key) { return !key.empty() && key.find_first_of(", =\\") == key.npos; };
  if (keys.empty() || keys.size() > keys_max || !std::ranges::all_of(keys, is_plain))
    return config::refused("expected 1 to 8 keys of tags, without commas, spaces, backslashes or equals signs");
  return keys;
}

result<std::string> parse_default_device(std::string_view id) {
  if (!is_device_id(id)) return config::refused("a device ID has at most 100 letters, digits and . _ : -");
  return std::string(id);
}

config::table ingestion_table() {
  using settings = ingestion_settings;
  const auto either = [](const std::string& off, const std::string& on) {
    return config::choice<bool>('"' + off + "\" or \"" + on + '"', {{off, false}, {on, true}});
  };
  return config::table_of<settings>("ingestion")
      .key("profiles", config::list("a list of profiles, such as [\"tasmota\"]", parse_profiles), &settings::profiles)
      .key("duplicates", either("first", "last"), &settings::last_duplicate_wins)
      .key("text", either("convert", "keep"), &settings::keeps_text)
      .key("buckets", either("shared", "separate"), &settings::separates_buckets)
      .key("device_tags", config::list("a list of tags, such as [\"host\"]", parse_device_tags), &settings::device_tags)
      .key("default_device", config::text("a device ID", parse_default_device), &settings::default_device);
}

}  // namespace

edge::protocol protocol() {
  return {.name = "telemetry", .settings = ingestion_table(), .make = [](const edge::environment& env) {
            return std::make_unique<service>(env);
          }};
}

}  // namespace bv::telemetry
