// MQTT, and the table [mqtt].
#include "protocols/edge/protocol.hpp"

#include "protocols/mqtt/service.hpp"
#include "protocols/mqtt/settings.hpp"
#include "protocols/tls/server_certificate.hpp"

namespace bv::mqtt {
namespace {

config::problems check(const settings& own) {
  if (own.certificate.empty() != own.key.empty())
    return {config::refused("certificate and key must be set together; only one of them is given").value()};
  if (own.insecure && !own.certificate.empty())
    return {config::refused("insecure = true and a certificate contradict each other").value()};
  return {};
}

config::problems check_files(const settings& own) {
  if (!own.enabled || own.certificate.empty()) return {};
  const auto opened = tls::server_certificate::open({own.certificate, own.key}, {});
  return opened ? config::problems{} : config::problems{opened.error()};
}

config::table settings_table() {
  constexpr std::int64_t kibibyte = 1024, gibibyte = std::int64_t{1} << 30U;
  const settings defaults;
  return config::table_of<settings>("mqtt")
      .key("enabled", config::boolean(), &settings::enabled)
      .key("listen", config::address(), &settings::listen)
      .key("certificate", config::file(), &settings::certificate)
      .key("key", config::file(), &settings::key)
      .key("insecure", config::boolean(), &settings::insecure)
      .key("websocket", config::boolean(), &settings::websocket)
      .key("connections_max", config::integer(1, 1'000'000), &settings::connections_max)
      .key("packet_size_bytes_max", config::integer(kibibyte, defaults.packet_size_bytes_max),
           &settings::packet_size_bytes_max)
      .key("keep_alive_s_max", config::integer(0, UINT16_MAX), &settings::keep_alive_s_max)
      .key("session_expiry_s_max", config::integer(0, UINT32_MAX), &settings::session_expiry_s_max)
      .key("queue_age_s_max", config::integer(1, defaults.queue_age_s_max), &settings::queue_age_s_max)
      .key("queue_bytes_max", config::integer(kibibyte, gibibyte), &settings::queue_bytes_max)
      .key("all_queues_bytes_max", config::integer(kibibyte, 64 * gibibyte), &settings::all_queues_bytes_max)
      .check(check)
      .files(check_files);
}

}  // namespace

edge::protocol protocol() {
  return {
      .name = "mqtt",
      .settings = settings_table(),
      .listens =
          [](config::values& all) {
            auto& own = all.of<settings>();
            return own.enabled ? &own.listen : nullptr;
          },
      .said_open = [](const config::values& all) { return all.of<settings>().insecure; },
      .files =
          [](const config::values& all) {
            const auto& own = all.of<settings>();
            return own.enabled ? own.connections_max : 0;
          },
      .certificate =
          [](const config::values& all) {
            const auto& own = all.of<settings>();
            return own.enabled ? own.certificate : "";
          },
      .make =
          [](const edge::environment& env) { return env.config.of<settings>().enabled ? make_service(env) : nullptr; }};
}

}  // namespace bv::mqtt
