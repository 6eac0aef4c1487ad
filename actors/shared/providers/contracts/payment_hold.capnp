# After a forced promotion, the provider may have moved money that the surviving history does not show. A tenant's calls
# to the provider are therefore held until a reconciliation has read its statement. The entity's ID is `main`.
#
#   released ──a new forced promotion──▶ held ──a reconciliation is done, or an operator releases──▶ released
#                                         └──the reconciliation fails: another one starts after a pause
@0xb1e7c0a1d5f0b045;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::providers::payment_hold::wire");
$Bv.aggregate(name = "bv_payment_hold", domain = "providers");

struct State $Bv.doc("Whether calls to the payment provider are held after the forced promotion of a region.")
    $Bv.route(method = "GET", path = "/api/bv/payment-holds/{id}") $Bv.scope("reconciliation:read") {
  held @0 :Bool;
  epoch @1 :UInt64 $Bv.doc("The epoch of the latest forced promotion.");
  cutAt @2 :Int64 $Bv.instant $Bv.doc("The promotion may have lost commands after this time.");
  reconciliation @3 :Text $Bv.doc("The ID of the latest reconciliation.");
  attempts @4 :UInt32 $Bv.doc("The number of reconciliations since the promotion.");
  failure @5 :Text $Bv.doc("Why the latest failed reconciliation failed.");
  retryAt @6 :Int64 $Bv.instant $Bv.doc("When the next reconciliation starts, if the latest one has failed.");
  overridden @7 :Bool $Bv.doc("An operator released the hold before a reconciliation was done.");
}

struct Check { epoch @0 :UInt64; cutAt @1 :Int64 $Bv.instant; }
struct NoteOutcome {
  reconciliation @0 :Text $Bv.maxLength(128);
  failure @1 :Text $Bv.maxLength(200) $Bv.doc("Empty if the reconciliation is done.");
}
struct Retry {}
struct Release {}

const holdUnknown :Bv.Rejection = (code = "payment_hold_unknown", why = "The ID is not `main`, or there has been no forced promotion.");

struct Command {
  union {
    check @0 :Check $Bv.internal $Bv.doc("Starts the hold of a promotion. Succeeds without an event only if that hold is released.");
    noteOutcome @1 :NoteOutcome $Bv.internal $Bv.doc("Records the end of a reconciliation. No effect unless the hold is waiting for it.");
    retry @2 :Retry $Bv.internal $Bv.timer $Bv.doc("Starts another reconciliation after a failed one.");
    release @3 :Release $Bv.scope("reconciliation:write") $Bv.sender(operator) $Bv.rejects([.holdUnknown])
        $Bv.doc("Resumes payments without waiting for the reconciliation. No effect if they are not held.")
        $Bv.route(method = "POST", path = "/api/bv/payment-holds/{id}/release");
  }
}

struct Began { epoch @0 :UInt64; cutAt @1 :Int64 $Bv.instant; }
struct ReconciliationDue { reconciliation @0 :Text; days @1 :UInt32; }
struct ReconciliationFailed { reason @0 :Text; retryAt @1 :Int64 $Bv.instant; }
struct Released { overridden @0 :Bool; }

struct Event {
  union {
    began @0 :Began;
    released @1 :Released;
    reconciliationFailed @2 :ReconciliationFailed;
    reconciliationDue @3 :ReconciliationDue;
  }
}
