# The list of a tenant's MQTT clients. A node that serves MQTT responds to it.
@0xc3f1a8d27b6e4951;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::mqtt::clients::wire");

const mqttNotServed :Bv.Rejection = (code = "mqtt_not_served", why = "This node does not serve MQTT.");

struct MqttClient {
  clientId @0 :Text;
  principal @1 :Text;
  partition @2 :Text $Bv.doc("The ID of the bv_broker entity that has its session.");
  connected @3 :Bool;
  node @4 :Text $Bv.optional $Bv.doc("The node that it is connected to.");
  address @5 :Text $Bv.doc("The IP address of its last connection.");
  since @6 :Int64 $Bv.instant $Bv.doc("When it connected or disconnected.");
  expirySeconds @7 :UInt32 $Bv.doc("How long its session lasts without a connection.");
  subscriptions @8 :UInt32;
  filters @9 :List(Text) $Bv.doc("The first ten of its subscriptions.");
  queued @10 :UInt64 $Bv.doc("The messages that wait for it or for its acknowledgement. One that matches several filters can count for each.");
}

struct MqttGroup $Bv.doc("A shared subscription.") {
  filter @0 :Text;
  members @1 :UInt32;
  connectedMembers @2 :UInt32;
  queued @3 :UInt64 $Bv.doc("The messages that no member has been sent yet.");
}

struct ListMqttClients $Bv.doc("The MQTT sessions by client ID, with their backlogs. A filtered page can be empty before the last one.")
    $Bv.route(method = "GET", path = "/api/bv/mqtt/clients") $Bv.scope("mqtt:inspect") $Bv.answers("MqttClientsPage") $Bv.rejects([.mqttNotServed]) {
  prefix @0 :Text $Bv.optional $Bv.maxLength(256) $Bv.doc("Only client IDs that start with this.") $Bv.example("\"sensor-\"");
  principal @1 :List(Text) $Bv.maxLength(200) $Bv.doc("Only the sessions of these principals.");
  connected @2 :Bool $Bv.doc("Only connected clients.");
  queued @3 :Bool $Bv.doc("Only sessions with a backlog.");
  cursor @4 :Text $Bv.optional $Bv.maxLength(256) $Bv.doc("The nextCursor of the previous page.");
  limit @5 :UInt32 = 50 $Bv.min(1) $Bv.max(1000);
}

struct MqttClientsPage {
  items @0 :List(MqttClient);
  nextCursor @1 :Text $Bv.optional;
  groups @2 :List(MqttGroup) $Bv.doc("On the first page: the first 1,000 shared subscriptions.");
  partitions @3 :UInt16;
  sessions @4 :UInt64 $Bv.doc("All sessions of the tenant.");
  connectedClients @5 :UInt64;
  retained @6 :UInt64 $Bv.doc("All retained messages of the tenant.");
}
