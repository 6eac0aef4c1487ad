# Assessed payments with their outcomes: the review queue, and the examples for training.
@0xa8799f8f0bcc86c5;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Case = import "/actors/shared/fraud/contracts/fraud_case.capnp";
using Risk = import "/actors/shared/risk/contracts/bv_risk.capnp";

$Cxx.namespace("bv::fraud::bv_fraud_view::wire");

# Where a label comes from. A later one takes precedence.
enum Source {
  none @0;
  undisputed @1;  # the payment was not stopped, and nobody has reported it
  review @2;
  dispute @3;
  staff @4;
}

struct Entry {
  assessment @0 :Risk.Assessment;
  review @1 :Case.Status;
  dueAt @2 :Int64 $Bv.instant $Bv.doc("When the review expires.");
  unpaid @3 :Bool $Bv.doc("The payment was declined or failed, or its review has not let it proceed.");
  disputed @4 :Bool $Bv.doc("The cardholder has disputed the payment as fraudulent.");
  staffLabel @5 :Case.Label;
  label @6 :Case.Label $Bv.doc("What the fields above imply.");
  source @7 :Source;
}

enum Selection {
  waiting @0;  # the review queue, the most urgent first
  flagged @1;  # all that were held or declined, the newest first
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");

struct ListBvFraudAssessments $Bv.doc("Payments that were held or declined, with their scores and reasons.")
    $Bv.rejects([.cursorInvalid]) $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/bv/fraud/assessments") $Bv.scope("bv_fraud:read") $Bv.answers("BvFraudEntryPage") {
  list @0 :Selection $Bv.doc("`waiting` is the review queue, the most urgent first. `flagged` has all, the newest first.");
  assessment @1 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("Lists only the assessment with this ID, also of an allowed payment.");
  limit @2 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @3 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct BvFraudEntryPage {
  items @0 :List(Entry);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct ListBvFraudExamples $Bv.doc("Labelled payments with their recorded features, for training. They are ordered by ID.")
    $Bv.rejects([.cursorInvalid]) $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/bv/fraud/examples") $Bv.scope("bv_fraud:read") $Bv.answers("BvFraudExamplePage") {
  subject @0 :Risk.Subject;
  maturityDays @1 :UInt32 = 30 $Bv.max(365) $Bv.doc("Omits payments that are newer than this, because their disputes may be yet to come.");
  limit @2 :UInt32 = 100 $Bv.min(1) $Bv.max(1000);
  cursor @3 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct Example {
  id @0 :Text;
  at @1 :Int64 $Bv.instant;
  values @2 :List(Float64) $Bv.doc("In the order of `features`. A missing one is null.");
  fraud @3 :Bool;
  source @4 :Source;
  scores @5 :List(Risk.Score) $Bv.doc("What the current and the shadow version gave at that time.");
}

struct BvFraudExamplePage {
  features @0 :List(Text);
  items @1 :List(Example);
  nextCursor @2 :Text $Bv.optional $Bv.doc("Absent on the last page. A short page is not necessarily the last.");
  lag @3 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct GetBvFraudStatus $Bv.doc("The policies that are set, and whether their models can score payments.") $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/bv/fraud/status") $Bv.scope("bv_fraud:read") $Bv.answers("BvFraudStatus") {}

enum Defect {
  none @0;
  modelUnknown @1;
  noCurrentVersion @2;
  noKnownFeature @3;  # the current version uses none of the subject's features
}

struct PolicyStatus {
  subject @0 :Risk.Subject;
  model @1 :Text;
  version @2 :UInt32 $Bv.doc("The model's current version; 0 if it has none.");
  problem @3 :Defect $Bv.doc("Without a current version, every payment is allowed. With `noKnownFeature`, all get the same score.");
  currenciesWithoutRate @4 :List(Text) $Bv.doc("Currencies of scored payments that have no exchange rate. Their amount features are missing.");
}

struct BvFraudStatus {
  policies @0 :List(PolicyStatus) $Bv.doc("Empty while scoring is off.");
  lag @1 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}
