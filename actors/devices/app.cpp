#include "actors/app.hpp"

namespace bv::apps {

app devices() {
  return {.domains = {"bv_devices", "bv_telemetry"}};
}

}  // namespace bv::apps
