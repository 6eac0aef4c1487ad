# A URL that is sent events (docs/webhooks.md). Its queue is the journal: it keeps only how far it has come, and which entities wait for a retry.
@0x868671ace2001b1c;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::webhooks::endpoint::wire");
$Bv.aggregate(name = "bv_webhook", domain = "webhooks");

enum WebhookStatus { active @0; paused @1; disabled @2; }

struct Retry $Bv.doc("An entity whose events wait behind one that has failed.") {
  entity @0 :Text;
  version @1 :UInt64 $Bv.doc("Of the first that has not arrived.");
  lastVersion @2 :UInt64 $Bv.doc("Of the last that waits behind it.");
  failures @3 :UInt32;
  nextAt @4 :Int64 $Bv.instant;
}

struct Progress {
  cursor @0 :Text $Bv.doc("All up to here has arrived, was given up, or is among the retries. Empty: it has not begun.");
  endCursor @1 :Text $Bv.doc("Where a replay ends.");
  retries @2 :List(Retry);
}

struct MissedEvent {
  id @0 :Text;
  type @1 :Text;
  entity @2 :Text;
}

struct Attempt {
  event @0 :Text $Bv.doc("Its id, as in the header webhook-id.");
  type @1 :Text;
  entity @2 :Text;
  at @3 :Int64 $Bv.instant $Bv.doc("When it ended.");
  tookMs @4 :UInt32;
  status @5 :UInt16 $Bv.doc("Of the answer; 0: none came.");
  problem @6 :Text $Bv.doc("Why none came.");
}

struct Replay {
  after @0 :Text $Bv.optional $Bv.maxLength(4096) $Bv.doc("A cursor, of the endpoint or of /api/events.");
  since @1 :Int64 $Bv.instant $Bv.doc("No event that is older.");
  before @2 :Int64 $Bv.instant $Bv.doc("Only events that are older.");
  onlyMissed @3 :Bool $Bv.doc("Only those that were given up.");
}

struct State $Bv.doc("A webhook endpoint and how far it has come, without its secrets.")
    $Bv.route(method = "GET", path = "/api/webhooks/{id}") $Bv.scope("webhook:manage")
    $Bv.grants(role = "staff", scopes = ["webhook:read"]) {
  url @0 :Text;
  events @1 :List(Text);
  description @2 :Text;
  tell @3 :Text $Bv.personal $Bv.doc("The e-mail address of who is told when it is disabled; may be empty.");
  maker @4 :Text $Bv.doc("Who has last said where which events go.");
  hears @5 :List(Text) $Bv.doc("The types of entities that he has named and might hear: no others are sent.");
  createdAt @6 :Int64 $Bv.instant;
  status @7 :WebhookStatus;
  disabledFor @8 :Text $Bv.doc("gone, failing or secret_erased, until something arrives again.");
  secret @9 :Text $Bv.personal $Bv.internal;
  formerSecret @10 :Text $Bv.personal $Bv.internal;
  formerSecretUntil @11 :Int64 $Bv.instant $Bv.doc("Until then there are two signatures.");
  live @12 :Progress;
  replay @13 :Replay $Bv.optional $Bv.doc("While one runs.");
  replayed @14 :Progress;
  missed @15 :List(MissedEvent) $Bv.key("id") $Bv.doc("The last 1,000 that were given up and have not arrived since.");
  delivered @16 :UInt64;
  failed @17 :UInt64 $Bv.doc("Attempts.");
  failingSince @18 :Int64 $Bv.instant $Bv.doc("The first failure since the last success.");
  streakSince @19 :Int64 $Bv.instant $Bv.internal;
  lastFailureAt @20 :Int64 $Bv.instant;
  quietUntil @21 :Int64 $Bv.instant $Bv.doc("As the receiver has asked with Retry-After.");
  lastLoss @22 :Text $Bv.doc("What retention has dropped before it could be sent; empty: nothing.");
  round @23 :UInt64 $Bv.internal;
  removed @24 :Bool $Bv.tombstone;
}

struct Create {
  url @0 :Text $Bv.maxLength(2000) $Bv.pattern("https?://[!-~]+") $Bv.example("\"https://partner.invalid/hooks\"");
  events @1 :List(Text) $Bv.minLength(1) $Bv.maxLength(100) $Bv.example("[\"product\"]")
      $Bv.doc("As /api/events names them: order, order.paid, a full type, or any of them with *.");
  secret @2 :Text $Bv.personal $Bv.minLength(38) $Bv.maxLength(94) $Bv.example("\"whsec_ZHJhdyB5b3VyIG93biBvZiAzMiBieXRlcw==\"")
      $Bv.doc("whsec_ and 24 to 64 random bytes in base64. It is never shown again.");
  description @3 :Text $Bv.optional $Bv.maxLength(200);
  tell @4 :Text $Bv.optional $Bv.personal $Bv.maxLength(254) $Bv.pattern("([^@\\s]+@[^@\\s]+)?") $Bv.example("\"ops@partner.invalid\"")
      $Bv.doc("The e-mail address of who is to be told when it is disabled, and when it has recovered.");
  hears @5 :List(Text) $Bv.internal;
}
struct Change {
  url @0 :Text $Bv.maxLength(2000) $Bv.pattern("https?://[!-~]+") $Bv.example("\"https://partner.invalid/hooks\"");
  events @1 :List(Text) $Bv.minLength(1) $Bv.maxLength(100) $Bv.example("[\"product\"]");
  description @2 :Text $Bv.optional $Bv.maxLength(200);
  tell @3 :Text $Bv.optional $Bv.personal $Bv.maxLength(254) $Bv.pattern("([^@\\s]+@[^@\\s]+)?") $Bv.example("\"ops@partner.invalid\"");
  hears @4 :List(Text) $Bv.internal;
}
struct Rotate {
  secret @0 :Text $Bv.personal $Bv.minLength(38) $Bv.maxLength(94) $Bv.example("\"whsec_YW5kIGFub3RoZXIgb25lIGZvciBsYXRlciBvbg==\"");
  overlapSeconds @1 :UInt32 = 86400 $Bv.max(2592000) $Bv.doc("How long the one before signs as well.");
}
struct Pause {}
struct Resume {}
struct Remove {}

struct Report $Bv.doc("What the courier has done since its last report.") {
  round @0 :UInt64 $Bv.doc("Of the state that it goes on from.");
  live @1 :Progress;
  replayed @2 :Progress $Bv.optional $Bv.doc("Absent: no replay runs any more.");
  attempts @3 :List(Attempt) $Bv.doc("The latest successes and the latest failures, oldest first.");
  delivered @4 :UInt64;
  failed @5 :UInt64;
  arrived @6 :List(Text) $Bv.doc("Ids of missed events.");
  givenUp @7 :List(MissedEvent);
  quietUntil @8 :Int64 $Bv.instant;
  loss @9 :Text;
  gone @10 :Bool;
  secretErased @11 :Bool;
}

const webhookExists :Bv.Rejection = (code = "webhook_exists", why = "There is or was one of this id.");
const webhookUnknown :Bv.Rejection = (code = "webhook_unknown", why = "There is no such webhook endpoint.");
const badUrl :Bv.Rejection = (code = "bad_url", why = "The URL has a user, a fragment, no host or a wrong port.");
const addressRefused :Bv.Rejection = (code = "address_refused", why = "The URL's address is neither public nor in an allowed network.");
const insecureAddress :Bv.Rejection = (code = "insecure_address", why = "Outside the allowed networks it takes https.");
const unknownEvent :Bv.Rejection = (code = "unknown_event", why = "One of the names means no event that can be sent.");
const badSecret :Bv.Rejection = (code = "bad_secret", why = "The secret is not whsec_ and 24 to 64 bytes in base64.");
const badCursor :Bv.Rejection = (code = "bad_cursor", why = "The cursor is none of this event log.");
const replayUnbounded :Bv.Rejection = (code = "replay_unbounded", why = "None of after, since and onlyMissed says where the replay begins.");
const windowEmpty :Bv.Rejection = (code = "window_empty", why = "The window ends before it begins.");
const reportStale :Bv.Rejection = (code = "report_stale", why = "Another courier has reported, or the endpoint was told to begin anew.");

struct Command {
  union {
    create @0 :Create $Bv.scope("webhook:manage")
        $Bv.doc("Sends events to a URL from now on. You must be allowed to hear them, of everybody.")
        $Bv.rejects([.webhookExists, .badUrl, .addressRefused, .insecureAddress, .unknownEvent, .badSecret])
        $Bv.route(method = "POST", path = "/api/webhooks", entity = generated, prefix = "wh-", success = 201, location = "/api/webhooks/{id}");
    change @1 :Change $Bv.scope("webhook:manage")
        $Bv.doc("Says anew where which events go; it goes on where it is. You must be allowed to hear them, of everybody.")
        $Bv.rejects([.webhookUnknown, .badUrl, .addressRefused, .insecureAddress, .unknownEvent])
        $Bv.route(method = "PUT", path = "/api/webhooks/{id}");
    rotate @2 :Rotate $Bv.scope("webhook:manage") $Bv.doc("Signs with a new secret, and for a while with the one before as well.")
        $Bv.rejects([.webhookUnknown, .badSecret]) $Bv.route(method = "POST", path = "/api/webhooks/{id}/secrets");
    pause @3 :Pause $Bv.scope("webhook:manage") $Bv.doc("Sends nothing until it is resumed; events wait in the journal.")
        $Bv.rejects([.webhookUnknown]) $Bv.route(method = "POST", path = "/api/webhooks/{id}/pause");
    resume @4 :Resume $Bv.scope("webhook:manage") $Bv.doc("Goes on where it was paused or disabled; what waits for a retry is tried now.")
        $Bv.rejects([.webhookUnknown]) $Bv.route(method = "POST", path = "/api/webhooks/{id}/resume");
    replay @5 :Replay $Bv.scope("webhook:manage") $Bv.doc("Sends past events again, beside the new ones, in place of any replay that still runs.")
        $Bv.rejects([.webhookUnknown, .badCursor, .replayUnbounded, .windowEmpty])
        $Bv.route(method = "POST", path = "/api/webhooks/{id}/replays", success = 202);
    remove @6 :Remove $Bv.scope("webhook:manage") $Bv.doc("Ends it for good.") $Bv.rejects([.webhookUnknown])
        $Bv.route(method = "DELETE", path = "/api/webhooks/{id}");
    report @7 :Report $Bv.internal $Bv.doc("Sent by the node that delivers.") $Bv.rejects([.webhookUnknown, .reportStale]);
  }
}

struct Aimed {
  url @0 :Text;
  events @1 :List(Text);
  description @2 :Text;
  tell @3 :Text $Bv.personal;
  maker @4 :Text;
  hears @5 :List(Text);
}
struct Created { at @0 :Int64 $Bv.instant; secret @1 :Text $Bv.personal $Bv.internal; }
struct Rotated { secret @0 :Text $Bv.personal $Bv.internal; formerUntil @1 :Int64 $Bv.instant; }
struct Paused {}
struct Resumed {}
struct ReplayAsked { replay @0 :Replay; }
struct Removed {}
struct Progressed { report @0 :Report; }
struct Disabled {
  url @0 :Text;
  tell @1 :Text $Bv.personal $Bv.doc("May be empty.");
  reason @2 :Text $Bv.doc("gone, failing or secret_erased.");
}
struct Recovered $Bv.doc("The first event has arrived since it was disabled.") {
  url @0 :Text;
  tell @1 :Text $Bv.personal;
}
struct EventsLost $Bv.doc("Retention has dropped events of a type that it is sent, before they were read for it.") {
  url @0 :Text;
  tell @1 :Text $Bv.personal;
  detail @2 :Text;
}

struct Event {
  union {
    created @0 :Created;
    aimed @1 :Aimed;
    rotated @2 :Rotated;
    paused @3 :Paused;
    resumed @4 :Resumed;
    replayAsked @5 :ReplayAsked;
    removed @6 :Removed;
    progressed @7 :Progressed;
    disabled @8 :Disabled;
    recovered @9 :Recovered;
    eventsLost @10 :EventsLost;
  }
}
