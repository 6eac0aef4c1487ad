// MQTT, and the table [mqtt].
#include "protocols/edge/protocol.hpp"

#include "protocols/mqtt/domain/rules/partitions.hpp"
#include "protocols/mqtt/service.hpp"
#include "protocols/mqtt/settings.hpp"

namespace bv::mqtt {
namespace {

config::table settings_table() {
  constexpr std::int64_t kibibyte = 1024, gibibyte = std::int64_t{1} << 30U;
  return tls::port_table<settings>("mqtt")
      .key("websocket", config::boolean(), &settings::websocket)
      .key("connections_max", config::integer(1, 1'000'000), &settings::connections_max)
      .key("packet_size_bytes_max", config::integer(kibibyte, 8'000'000), &settings::packet_size_bytes_max)
      .key("keep_alive_s_max", config::integer(0, UINT16_MAX), &settings::keep_alive_s_max)
      .key("session_expiry_s_max", config::integer(0, UINT32_MAX), &settings::session_expiry_s_max)
      .key("partitions", config::integer(1, partitions_max), &settings::partitions)
      .key("threads", config::integer(0, 256), &settings::threads)
      .key("queue_age_s_max", config::integer(1, UINT32_MAX), &settings::queue_age_s_max)
      .key("queue_bytes_max", config::integer(kibibyte, gibibyte), &settings::queue_bytes_max)
      .key("all_queues_bytes_max", config::integer(kibibyte, 64 * gibibyte), &settings::all_queues_bytes_max);
}

}  // namespace

edge::protocol protocol() {
  return tls::with_port<settings>({.name = "mqtt",
                                   .settings = settings_table(),
                                   .files =
                                       [](const config::values& all) {
                                         const auto& own = all.of<settings>();
                                         return own.enabled ? own.connections_max : 0;
                                       },
                                   .make =
                                       [](const edge::environment& env) {
                                         const bool enabled = env.config.of<settings>().enabled;
                                         if (enabled && env.is_passive)
                                           env.log("[mqtt] has no effect until this region is the primary", {});
                                         return enabled && !env.is_passive ? make_service(env) : nullptr;
                                       }});
}

}  // namespace bv::mqtt
