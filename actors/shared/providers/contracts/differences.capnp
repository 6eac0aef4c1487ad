# Where the provider's statement and the shop's payments do not agree.
@0xb1e7c0a1d5f0b003;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Entry = import "/actors/shared/processor/contracts/payment_processor.capnp".Entry;
using Status = import "/actors/shared/providers/contracts/reconciliation.capnp".Status;

$Cxx.namespace("bv::providers::differences::wire");

enum Kind {
  any @0;              # in a query only
  missingHere @1;      # the provider has money for what is no payment by card of ours
  missingThere @2;     # we have captured it; the provider has no money for it
  currencyDiffers @3;
  stillHeld @4;        # the provider holds money for a payment that is over
  takenDiffers @5;
  refundedDiffers @6;
  disputeDiffers @7;   # open on one side only
}

struct Difference {
  kind @0 :Kind;
  paymentId @1 :Text $Bv.doc("Empty if the payment did not originate in this system.");
  ours @2 :Entry $Bv.optional;
  theirs @3 :Entry $Bv.optional;
  topUp @4 :Bool $Bv.doc("paymentId names a wallet top-up.");
}

struct ListDifferences $Bv.doc("Differences found by a reconciliation. An empty page is not necessarily the last.")
    $Bv.rejects([.cursorInvalid, .reconciliationUnknown])
    $Bv.route(method = "GET", path = "/api/reconciliations/{reconciliation}/differences") $Bv.scope("reconciliation:read") $Bv.answers("DifferencePage") {
  reconciliation @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  kind @1 :Kind;
  limit @2 :UInt32 = 50 $Bv.min(1) $Bv.max(200) $Bv.doc("Maximum number of payments. A payment may have several differences.");
  cursor @3 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct DifferencePage {
  items @0 :List(Difference);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
  status @3 :Status $Bv.doc("The reconciliation's status. Payments are compared only when it is done.");
}

struct Run {
  status @0 :Status;
  since @1 :Int64 $Bv.instant;
  settledBy @2 :Int64 $Bv.instant;
  hasTopUps @3 :Bool;
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
const reconciliationUnknown :Bv.Rejection = (code = "reconciliation_unknown", why = "There is no such reconciliation.");
