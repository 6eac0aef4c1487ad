#include "protocols/mqtt/domain/mqtt.hpp"
#include "protocols/mqtt/domain/rules/session_store.hpp"
#include "protocols/mqtt/domain/server/environment.hpp"
#include "protocols/mqtt_aggregates.hpp"

namespace bv::mqtt {

bv::domain domain() {
  return bv::domain("bv_mqtt").aggregate(aggregates()).retention([](const runtime::settings&) {
    // More than a queue may reach back, so that a session ends by its limits and not by a gap in the journal.
    return std::vector<runtime::retention_rule>{{.type = std::string(broker_type),
                                                 .keep = queue_age_limit + std::chrono::hours{1},
                                                 .way_back = std::chrono::minutes{10},
                                                 .size_bytes_max = 2 * queue_journal_bytes_limit}};
  });
}

}  // namespace bv::mqtt
