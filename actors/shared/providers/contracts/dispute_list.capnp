# The disputes that staff have to answer.
@0xb1e7c0a1d5f0b004;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Status = import "/actors/shared/processor/contracts/dispute.capnp".Status;

$Cxx.namespace("bv::providers::dispute_list::wire");

struct DisputeRow {
  id @0 :Text $Bv.refers("dispute");
  paymentId @1 :Text;
  amount @2 :Money;
  reason @3 :Text;
  status @4 :Status;
  openedAt @5 :Int64 $Bv.instant;
  inquiry @6 :Bool;
  fee @7 :Money $Bv.optional;
  lostMinor @8 :Int64 $Bv.doc("What the provider withdrew and did not return.");
  wallet @9 :Text $Bv.doc("Set if the payment is a top-up of this wallet.");
}

struct ListDisputes $Bv.doc("Disputes, newest first.")
    $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/disputes") $Bv.scope("dispute:read") $Bv.answers("DisputePage") {
  onlyOpen @0 :Bool;
  limit @1 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct DisputePage {
  items @0 :List(DisputeRow);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

# Of one payment.
struct Tally {
  open @0 :UInt32;
  changedAt @1 :Int64 $Bv.instant;
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
