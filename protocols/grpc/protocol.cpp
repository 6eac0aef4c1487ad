#include "protocols/edge/protocol.hpp"
#include "protocols/grpc/service.hpp"

namespace bv::grpc {

edge::protocol protocol() {
  return {.name = "grpc",
          .settings = config::table_of<settings>("grpc").key("enabled", config::boolean(), &settings::enabled),
          .make = [](const edge::environment& around) {
            return around.http && around.config.of<settings>().enabled ? make_service(around) : nullptr;
          }};
}

}  // namespace bv::grpc
