# One reading of the provider's statement, page by page. What differs from the shop's payments, differences.capnp tells.
#
#   READING ──last page──▶ DONE
#      └──no answer, too many pages──▶ FAILED
@0xb1e7c0a1d5f0b002;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Entry = import "/actors/shared/processor/contracts/payment_processor.capnp".Entry;

$Cxx.namespace("bv::providers::reconciliation::wire");
$Bv.aggregate(name = "reconciliation", domain = "providers");

enum Status {
  unbegun @0;  # never seen from outside
  reading @1;
  done @2;
  failed @3;
}

struct State $Bv.doc("Progress in reading the provider's statement.")
    $Bv.route(method = "GET", path = "/api/reconciliations/{id}") $Bv.scope("reconciliation:read")
    $Bv.grants(role = "staff", scopes = ["reconciliation:read", "reconciliation:write"]) {
  id @0 :Text;
  status @1 :Status;
  since @2 :Int64 $Bv.instant $Bv.doc("Only payments requested since this time are compared.");
  settledBy @3 :Int64 $Bv.instant $Bv.doc("Payments that changed after this time are not compared.");
  pages @4 :UInt32;
  payments @5 :UInt64 $Bv.doc("Number of payments reported by the provider.");
  reason @6 :Text $Bv.doc("Why it has failed; empty otherwise.");
  readsTopUps @7 :Bool $Bv.doc("The payments of orders are read, and the statement continues with wallet top-ups.");
}

struct Begin {
  days @0 :UInt32 = 30 $Bv.min(1) $Bv.max(3660) $Bv.doc("Number of past days to compare.");
  settledSeconds @1 :UInt32 = 60 $Bv.max(86400) $Bv.doc("Payments that changed within this many seconds may still be in flight and are skipped.");
}
struct RecordPage {
  number @0 :UInt32 $Bv.min(1);
  entries @1 :List(Entry) $Bv.maxLength(100);
  next @2 :Text $Bv.maxLength(300) $Bv.doc("Empty on the last page.");
}
struct GiveUp { reason @0 :Text $Bv.maxLength(200); }

const reconciliationExists :Bv.Rejection = (code = "reconciliation_exists", why = "The reconciliation has already started.");

struct Command {
  union {
    begin @0 :Begin $Bv.scope("reconciliation:write") $Bv.doc("Fetches authorizations, captures and refunds from the card provider.")
        $Bv.rejects([.reconciliationExists])
        $Bv.route(method = "POST", path = "/api/reconciliations", entity = generated, success = 202, location = "/api/reconciliations/{id}");
    recordPage @1 :RecordPage $Bv.internal $Bv.doc("Records a statement page. No effect unless it is the expected page.");
    giveUp @2 :GiveUp $Bv.internal $Bv.doc("Marks the reconciliation as failed. No effect once it has ended.");
  }
}

struct Began { id @0 :Text; since @1 :Int64 $Bv.instant; settledBy @2 :Int64 $Bv.instant; }
struct PageWanted { id @0 :Text; number @1 :UInt32; since @2 :Int64 $Bv.instant; cursor @3 :Text; topUps @4 :Bool; }
struct PageRead { entries @0 :List(Entry); topUps @1 :Bool; }
struct Finished {}
struct Failed { reason @0 :Text; }

struct Event {
  union {
    began @0 :Began;
    pageWanted @1 :PageWanted;
    pageRead @2 :PageRead;
    finished @3 :Finished;
    failed @4 :Failed;
  }
}
