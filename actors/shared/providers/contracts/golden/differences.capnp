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
  paymentId @1 :Text $Bv.doc("Empty if it was not made from here.");
  ours @2 :Entry $Bv.optional;
  theirs @3 :Entry $Bv.optional;
}

struct ListDifferences $Bv.doc("What a reconciliation has found. A page may be empty and still have one after it.")
    $Bv.rejects([.cursorInvalid, .reconciliationUnknown])
    $Bv.route(method = "GET", path = "/api/reconciliations/{reconciliation}/differences") $Bv.scope("reconciliation:read") $Bv.answers("DifferencePage") {
  reconciliation @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  kind @1 :Kind;
  limit @2 :UInt32 = 50 $Bv.min(1) $Bv.max(200) $Bv.doc("Of payments; one may differ in several ways.");
  cursor @3 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
}

struct DifferencePage {
  items @0 :List(Difference);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Events that the view is behind.");
  status @3 :Status $Bv.doc("Of the reconciliation: nothing is compared unless it is done.");
}

struct Run {
  status @0 :Status;
  since @1 :Int64 $Bv.instant;
  settledBy @2 :Int64 $Bv.instant;
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor is not one that this list has given.");
const reconciliationUnknown :Bv.Rejection = (code = "reconciliation_unknown", why = "There is no such reconciliation.");
