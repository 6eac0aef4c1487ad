// Deliberate bugs of the MQTT broker.
#include "sim/hunt/mutants.hpp"

namespace bv::mqtt {

std::vector<sim::mutant> broker_mutants() {
  return {
      {"mqtt-acknowledged-before-commit",
       "A message is acknowledged before it is in the journal.",
       "mqtt_delivered",
       {"mqtt_node_loss"}},
      {"mqtt-batch-applied-twice",
       "A batch of MQTT operations that is sent again is applied again.",
       "mqtt_once",
       {"mqtt_node_loss"}},
      {"mqtt-packet-id-not-stored",
       "Only the connection knows the identifiers of received QoS 2 messages.",
       "mqtt_once",
       {"mqtt_lossy_clients"}},
      {"mqtt-pubrec-not-stored",
       "A QoS 2 message is sent again after its PUBREL.",
       "mqtt_once",
       {"mqtt_lossy_clients"}},
      {"mqtt-shared-message-not-returned",
       "A member of a shared subscription takes its unacknowledged messages with it.",
       "mqtt_delivered",
       {"mqtt_lossy_clients"}},
      {"mqtt-will-lost-with-node",
       "The wills of a failed node's clients are not published.",
       "mqtt_delivered",
       {"mqtt_node_loss"}},
      {"mqtt-gap-ignored",
       "A session is resumed although retention has dropped some of its queue.",
       "mqtt_delivered",
       {"mqtt_journal_gap"}},
      {"mqtt-loss-told-once",
       "A client that misses one CONNACK never learns that its session was discarded.",
       "mqtt_delivered",
       {"mqtt_journal_gap"}},
      {"mqtt-queue-not-rebuilt", "A restarted node starts with empty queues.", "mqtt_delivered", {"mqtt_node_loss"}},
  };
}

}  // namespace bv::mqtt
