#include "protocols/edge/protocol.hpp"
#include "protocols/websocket/service.hpp"
#include "protocols/websocket/settings.hpp"

namespace bv::websocket {

edge::protocol protocol() {
  constexpr std::int64_t hour_ms = 3'600'000, mebibyte = 1024 * 1024;
  const auto time = [](std::int64_t least) { return config::span<std::chrono::milliseconds>(least, hour_ms); };
  return {.name = "websocket",
          .settings = config::table_of<settings>("websocket")
                          .key("enabled", config::boolean(), &settings::enabled)
                          .key("deflate", config::boolean(), &settings::deflate)
                          .key("message_size_bytes_max", config::integer(1024, 64 * mebibyte),
                               &settings::message_size_bytes_max)
                          .key("heartbeat_ms", time(100), &settings::heartbeat)
                          .key("hello_timeout_ms", time(100), &settings::hello_timeout)
                          .key("return_within_ms", time(0), &settings::return_within),
          .make = [](const edge::environment& around) {
            return around.http && around.config.of<settings>().enabled ? make_service(around) : nullptr;
          }};
}

}  // namespace bv::websocket
