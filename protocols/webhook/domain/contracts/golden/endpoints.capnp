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
  failed @7 :UInt64 $Bv.doc("Attempts.");
  retrying @8 :UInt32 $Bv.doc("Entities whose events wait behind one that has failed.");
  tenant @9 :Text $Bv.internal;
  attemptsNoted @10 :UInt64 $Bv.internal;
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor is not one that this list has given.");
const webhookUnknown :Bv.Rejection = (code = "webhook_unknown", why = "There is no such webhook endpoint.");

struct ListWebhooks $Bv.doc("All webhook endpoints.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/webhooks") $Bv.scope("webhook:read") $Bv.answers("WebhooksPage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
}

struct WebhooksPage {
  items @0 :List(WebhookRow);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Events that the list is behind.");
}

struct ListWebhookAttempts $Bv.doc("An endpoint's last 1,000 attempts, the newest first; of each second at most 10 successes and 100 failures.")
    $Bv.rejects([.cursorInvalid, .webhookUnknown])
    $Bv.route(method = "GET", path = "/api/webhooks/{webhook}/attempts") $Bv.scope("webhook:read") $Bv.answers("WebhookAttemptsPage") {
  webhook @0 :Text $Bv.entityId $Bv.example("\"wh-1\"");
  onlyFailed @1 :Bool;
  limit @2 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @3 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
}

struct WebhookAttemptsPage {
  items @0 :List(Endpoint.Attempt);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Events that the list is behind.");
}
