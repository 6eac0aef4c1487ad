# Lists of webhook endpoints, and of what was tried.
@0xf979959f0f43512f;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Endpoint = import "/protocols/webhook/domain/contracts/endpoint.capnp";

$Cxx.namespace("bv::webhooks::endpoints::wire");

struct WebhookRow {
  id @0 :Text;
  url @1 :Text;
  events @2 :List(Text);
  description @3 :Text;
  maker @4 :Text;
  status @5 :Endpoint.WebhookStatus;
  delivered @6 :UInt64;
  failed @7 :UInt64 $Bv.doc("Number of failed attempts.");
  retrying @8 :UInt32 $Bv.doc("Entities whose events are queued behind a failed delivery.");
  tenant @9 :Text $Bv.internal;
  attemptsNoted @10 :UInt64 $Bv.internal;
  problem @11 :Text $Bv.doc("Why the node has paused or disabled the endpoint, or failing if its latest attempt failed; otherwise empty.");
  failingSince @12 :Int64 $Bv.instant $Bv.doc("The first failure since the last success.");
  deadLetters @13 :UInt32 $Bv.doc("Number of missed events.");
  replaying @14 :Bool;
  lagEvents @15 :UInt64 $Bv.doc("Log events of any type, from each shard's first undelivered event on. 0 if the endpoint has caught up.");
  oldestPendingAt @16 :Int64 $Bv.instant $Bv.doc("The time of the oldest undelivered event, apart from missed events.");
  hears @17 :List(Text) $Bv.internal;
  live @18 :Endpoint.Progress $Bv.internal;
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
const webhookUnknown :Bv.Rejection = (code = "webhook_unknown", why = "There is no such webhook endpoint.");

struct ListWebhooks $Bv.doc("All webhook endpoints, with their lag.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/webhooks") $Bv.scope("webhook:read") $Bv.answers("WebhooksPage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
  webhook @2 :Text $Bv.optional $Bv.maxLength(200) $Bv.example("\"wh-1\"") $Bv.doc("Only the endpoint with this ID.");
}

struct WebhooksPage {
  items @0 :List(WebhookRow);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
  rebuilding @3 :Bool $Bv.internal;  # the rows are from before a rebuild, and may lack recent endpoints
}

struct ListWebhookAttempts $Bv.doc("An endpoint's last 1,000 attempts, newest first. At most 10 successes and 100 failures are recorded per second.")
    $Bv.rejects([.cursorInvalid, .webhookUnknown])
    $Bv.route(method = "GET", path = "/api/webhooks/{webhook}/attempts") $Bv.scope("webhook:read") $Bv.answers("WebhookAttemptsPage") {
  webhook @0 :Text $Bv.entityId $Bv.example("\"wh-1\"");
  onlyFailed @1 :Bool;
  limit @2 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @3 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct WebhookAttemptsPage {
  items @0 :List(Endpoint.Attempt);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}
