# A customer or guest who opens support cases. Its ID is their principal, so it can enforce an exact limit per caller.
@0xe6c313a82705aa57;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Case = import "/actors/shop/support/contracts/support_case.capnp";

$Cxx.namespace("bv::support::requester::wire");
$Bv.aggregate(name = "bv_support_requester", domain = "support");

struct State $Bv.doc("How many support cases you have opened recently.")
    $Bv.route(method = "GET", path = "/api/bv/support/requester", entity = principal) $Bv.scope("bv_support:read") {
  openedCases @0 :UInt32;
  resetsAt @1 :Int64 $Bv.instant $Bv.doc("24 hours after the first of these cases.");
}

struct OpenCase {
  caseId @0 :Text $Bv.generated $Bv.drawn $Bv.entityId $Bv.maxLength(64);
  subject @1 :Text $Bv.personal $Bv.minLength(1) $Bv.maxLength(120) $Bv.pattern(Case.subjectPattern) $Bv.example("\"Where is my parcel?\"");
  text @2 :Text $Bv.personal $Bv.minLength(1) $Bv.maxLength(4000) $Bv.pattern(Case.textPattern) $Bv.example("\"It has not arrived yet.\"");
  orderId @3 :Text $Bv.optional $Bv.entityId $Bv.example("\"o-1\"") $Bv.doc("One of your orders.");
  email @4 :Text $Bv.optional $Bv.personal $Bv.maxLength(254) $Bv.example("\"buyer@shop.example\"")
      $Bv.pattern("[A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]+@[^\\x00-,./:-@\\x5b-`{-\\xa0]+(\\.[^\\x00-,./:-@\\x5b-`{-\\xa0]+)*")
      $Bv.doc("Receives the answers. Defaults to the order's address, or else to the account's.");
  language @5 :Text $Bv.optional $Bv.maxLength(35) $Bv.pattern("[A-Za-z]{2,3}(-[A-Za-z0-9]{2,8})*") $Bv.example("\"de\"") $Bv.doc("Language of notifications.");
}
struct ResetCount {}

const orderUnknown :Bv.Rejection = (code = "order_unknown", why = "There is no such order.");
const tooManyCases :Bv.Rejection = (code = "too_many_cases", why = "The caller has opened the maximum number of support cases for 24 hours.");

struct Command {
  union {
    openCase @0 :OpenCase $Bv.scope("bv_support:write") $Bv.doc("Opens a support case with its first message.")
        $Bv.rejects([.orderUnknown, .tooManyCases])
        $Bv.route(method = "POST", path = "/api/bv/support/cases", entity = principal, success = 202, location = "/api/bv/support/cases/{caseId}");
    resetCount @1 :ResetCount $Bv.internal $Bv.timer $Bv.doc("Sent by the timer at `resetsAt`.");
  }
}

struct CaseRequested { caseId @0 :Text; request @1 :Case.Open; resetsAt @2 :Int64 $Bv.instant; }
struct CountReset {}

struct Event {
  union {
    caseRequested @0 :CaseRequested;
    countReset @1 :CountReset;
  }
}
