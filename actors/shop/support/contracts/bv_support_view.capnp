# The rows and queries of the support read model.
@0xfe5068b89a8e3832;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Case = import "/actors/shop/support/contracts/support_case.capnp";

$Cxx.namespace("bv::support::bv_support_view::wire");

struct AccountContact { email @0 :Text $Bv.personal; }
struct FormerGuest { guest @0 :Text; }
struct AgentLoad { cases @0 :UInt32; }
struct WaitingLink { previous @0 :Text; next @1 :Text; }

enum CaseList {
  queue @0;   # waiting or escalated; escalated first, then the longest wait
  mine @1;    # assigned to the caller
  open @2;
  closed @3;
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");

struct ListBvCases $Bv.doc("Support cases of all customers.") $Bv.rejects([.cursorInvalid]) $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/bv/support/cases") $Bv.scope("bv_support:answer") $Bv.answers("BvCasePage") {
  list @0 :CaseList $Bv.doc("`queue` has the escalated cases first, then those that have waited longest. The other lists have the latest change first.");
  orderId @1 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("Lists all cases about this order instead.");
  limit @2 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @3 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct MyBvCases $Bv.doc("Your most recently changed support cases, including those opened as a guest before logging in.")
    $Bv.route(method = "GET", path = "/api/bv/support/my-cases") $Bv.scope("bv_support:read") $Bv.answers("BvCasePage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
}

struct BvCasePage {
  items @0 :List(Case.State);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct ListBvAgents $Bv.doc("The support team's agents with their load, and its deadline.") $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/bv/support/agents") $Bv.scope("bv_support:answer") $Bv.answers("BvAgents") {}

struct BvAgent {
  id @0 :Text;
  name @1 :Text $Bv.personal;
  available @2 :Bool;
  cases @3 :UInt32 $Bv.doc("The number of cases that are assigned to the agent.");
}

struct BvAgents {
  items @0 :List(BvAgent);
  answerWithinSeconds @1 :UInt32;
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}
