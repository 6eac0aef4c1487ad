# What somebody wants to be told, and on which devices. Its id is his principal; its events are his one stream of news.
@0xa740c7acccdec504;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Parts = import "/protocols/notifications/domain/contracts/letter_parts.capnp";

$Cxx.namespace("bv::notifications::recipient::wire");
$Bv.aggregate(name = "bv_recipient", domain = "post");

struct Choice {
  topic @0 :Parts.Topic;
  mail @1 :Bool;
  push @2 :Bool;
}

struct Device {
  id @0 :Text;
  endpoint @1 :Text $Bv.personal;
  publicKey @2 :Text $Bv.personal $Bv.internal;
  secret @3 :Text $Bv.personal $Bv.internal;
  since @4 :Int64 $Bv.instant;
}

struct State $Bv.doc("Your notification preferences and devices.")
    $Bv.route(method = "GET", path = "/api/me/notifications", entity = principal) $Bv.scope("notification:manage")
    $Bv.grants(role = "guest", scopes = ["notification:manage"])
    $Bv.grants(role = "customer", scopes = ["notification:manage"]) {
  choices @0 :List(Choice) $Bv.doc("Topics that are not listed are sent on all channels.");
  devices @1 :List(Device) $Bv.key("id") $Bv.doc("Oldest first.");
}

struct Choose {
  topic @0 :Parts.Topic;
  mail @1 :Bool = true;
  push @2 :Bool = true;
}
struct PushKeys {
  p256dh @0 :Text $Bv.personal $Bv.maxLength(88) $Bv.pattern("B[A-Za-z0-9_-]{86}=?")
      $Bv.example("\"BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4\"");
  auth @1 :Text $Bv.personal $Bv.maxLength(24) $Bv.pattern("[A-Za-z0-9_-]{22}(==)?") $Bv.example("\"BTBZMqHH6r4Tts7J_aSIgg\"");
}
struct Subscribe {
  endpoint @0 :Text $Bv.personal $Bv.maxLength(2000) $Bv.pattern("https?://[!-~]+") $Bv.example("\"https://push.example/send/7\"");
  keys @1 :PushKeys;
}
struct Unsubscribe { device @0 :Text $Bv.minLength(1) $Bv.maxLength(64); }
struct Tell { letter @0 :Text; topic @1 :Parts.Topic; about @2 :Text; subject @3 :Text; }

const subscriptionIncomplete :Bv.Rejection = (code = "subscription_incomplete", why = "The endpoint or one of the two keys is missing.");

struct Command {
  union {
    choose @0 :Choose $Bv.scope("notification:manage") $Bv.doc("Sets the channels on which you receive a topic.")
        $Bv.route(method = "PUT", path = "/api/me/notifications/topics/{topic}", entity = principal);
    subscribe @1 :Subscribe $Bv.scope("notification:manage")
        $Bv.doc("Adds a browser's push subscription. Only the five newest are kept.") $Bv.rejects([.subscriptionIncomplete])
        $Bv.route(method = "POST", path = "/api/me/notifications/devices", entity = principal, success = 201, location = "/api/me/notifications");
    unsubscribe @2 :Unsubscribe $Bv.scope("notification:manage") $Bv.doc("Stops push notifications to this device.")
        $Bv.route(method = "DELETE", path = "/api/me/notifications/devices/{device}", entity = principal);
    tell @3 :Tell $Bv.internal $Bv.doc("Records that a notification was created for the recipient.");
  }
}

struct Chosen { choice @0 :Choice; }
struct Subscribed { device @0 :Device; }
struct Unsubscribed { device @0 :Text; }
struct Told { letter @0 :Text $Bv.refers("bv_letter"); topic @1 :Parts.Topic; about @2 :Text $Bv.doc("The related entity, as TYPE/ID."); subject @3 :Text; }

struct Event {
  union {
    chosen @0 :Chosen;
    subscribed @1 :Subscribed;
    unsubscribed @2 :Unsubscribed;
    told @3 :Told $Bv.doc("A notification was created, regardless of the recipient's preferences.");
  }
}
