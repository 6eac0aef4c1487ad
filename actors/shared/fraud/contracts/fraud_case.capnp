# What staff decide about one assessed payment. Its ID is the assessment's. A payment that is neither held nor
# labelled has no case.
#
#   UNOPENED ──open──▶ WAITING ──▶ APPROVED, REJECTED, EXPIRED or WITHDRAWN
@0xf97e74957fca4106;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;

$Cxx.namespace("bv::fraud::fraud_case::wire");
$Bv.aggregate(name = "bv_fraud_case", domain = "fraud");

enum Status {
  unopened @0;   # the payment was not held, or failed before its review
  waiting @1;
  approved @2;
  rejected @3;
  expired @4;
  withdrawn @5;  # the payment was cancelled while it waited
}

enum Label { none @0; legitimate @1; fraud @2; }

struct Review {
  payer @0 :Text;
  payee @1 :Text $Bv.doc("The owner of the account that is paid; empty for an order.");
  amount @2 :Money;
  dueAt @3 :Int64 $Bv.instant;
  approveOnExpiry @4 :Bool;
}

struct State $Bv.doc("The review and the label of an assessed payment.")
    $Bv.route(method = "GET", path = "/api/bv/fraud/cases/{id}") $Bv.scope("bv_fraud:read")
    $Bv.grants(role = "staff", scopes = ["bv_fraud:read:any", "bv_fraud:review:any"]) {
  status @0 :Status;
  review @1 :Review $Bv.optional;
  decidedBy @2 :Text $Bv.doc("Who approved or rejected the payment.");
  label @3 :Label $Bv.doc("The label that staff have set, if any.");
}

struct Open { review @0 :Review; minutes @1 :UInt32 $Bv.doc("The review is due this much later."); }
struct Approve {}
struct Reject {}
struct SetLabel { label @0 :Label $Bv.doc("`none` removes the label.") $Bv.example("\"fraud\""); }
struct Withdraw {}
struct Expire {}

const fraudReviewNotOpen :Bv.Rejection = (code = "fraud_review_not_open", why = "The payment is not waiting for a review.");
const fraudCaseYours :Bv.Rejection = (code = "fraud_case_yours", why = "Neither the payer nor the payee may review or label a payment.");
const fraudAssessmentUnknown :Bv.Rejection = (code = "fraud_assessment_unknown", why = "No payment was assessed under this ID.");

struct Command {
  union {
    open @0 :Open $Bv.internal $Bv.doc("Starts the review. No effect if it has started.");
    approve @1 :Approve $Bv.scope("bv_fraud:review") $Bv.doc("Lets a held payment proceed. Idempotent.")
        $Bv.rejects([.fraudReviewNotOpen, .fraudCaseYours]) $Bv.route(method = "POST", path = "/api/bv/fraud/cases/{id}/approval");
    reject @2 :Reject $Bv.scope("bv_fraud:review") $Bv.doc("Declines a held payment as fraud, and releases its goods and money. Idempotent.")
        $Bv.rejects([.fraudReviewNotOpen, .fraudCaseYours]) $Bv.route(method = "POST", path = "/api/bv/fraud/cases/{id}/rejection");
    setLabel @3 :SetLabel $Bv.scope("bv_fraud:review")
        $Bv.doc("Records whether the payment was fraud, in place of what its review or a dispute implies. The payment does not change.")
        $Bv.rejects([.fraudAssessmentUnknown, .fraudCaseYours]) $Bv.route(method = "PUT", path = "/api/bv/fraud/cases/{id}/label");
    withdraw @4 :Withdraw $Bv.internal $Bv.doc("Ends the review of a cancelled payment. No effect unless it is waiting.");
    expire @5 :Expire $Bv.internal $Bv.timer $Bv.doc("Sent by the case's timer when the review is due.");
  }
}

struct Opened { review @0 :Review; }
struct Closed {
  status @0 :Status;
  proceeds @1 :Bool $Bv.doc("The payment may be completed.");
  by @2 :Text $Bv.doc("Empty if the review expired or was withdrawn.");
  dueAt @3 :Int64 $Bv.instant;
}
struct Labelled { label @0 :Label; by @1 :Text; }

struct Event {
  union {
    opened @0 :Opened;
    closed @1 :Closed;
    labelled @2 :Labelled;
  }
}
