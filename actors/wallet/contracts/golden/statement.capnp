# What moved on an account, newest first, each line with the balance after it; and which accounts there are, for those who send to them.
@0xb1e7c0a1d5f07201;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Kind = import "/actors/wallet/contracts/account.capnp".Kind;

$Cxx.namespace("bv::payments::statement::wire");

struct AccountRow {
  id @0 :Text;
  owner @1 :Text;
  kind @2 :Kind;
  currency @3 :Text;
}

struct Line {
  transferId @0 :Text;
  with @1 :Text $Bv.doc("The account at the other end.");
  minor @2 :Int64 $Bv.doc("Negative: it was sent.");
  balance @3 :Int64 $Bv.doc("After it.");
  memo @4 :Text;
  returned @5 :Bool $Bv.doc("It was sent from here, and came back.");
  at @6 :Int64 $Bv.instant;
}

struct Statement $Bv.doc("Lines of an account's statement, newest first.")
    $Bv.rejects([.cursorInvalid, .notOwner, .accountUnknown])
    $Bv.route(method = "GET", path = "/api/accounts/{account}/statement") $Bv.scope("wallet:read") $Bv.answers("StatementPage") {
  account @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  limit @1 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
  direction @3 :Direction;
  with @4 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("Only what moved from or to this account.");
  since @5 :Int64 $Bv.instant $Bv.doc("Only what moved then or later.");
  until @6 :Int64 $Bv.instant $Bv.doc("Only what moved before.");
  transfer @7 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("Only what moved under this id, or as a part of it: a payment's refunds, a settlement's fee and payout.");
}

enum Direction {
  both @0;
  in @1;
  out @2;
}

struct StatementPage {
  currency @0 :Text;
  items @1 :List(Line);
  nextCursor @2 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @3 :UInt64 $Bv.doc("Events that the view is behind.");
}

# What moved on an account in a day (UTC). The day is closed when another has begun: nothing is added to it any more.
struct DayRow {
  day @0 :Int64 $Bv.instant $Bv.doc("When it began.");
  received @1 :Int64;
  receivedCount @2 :UInt64;
  sent @3 :Int64;
  sentCount @4 :UInt64;
  balance @5 :Int64 $Bv.doc("When the day ended, or so far.");
}

struct DailyTotals $Bv.doc("What moved on an account, day by day, newest first; days without a movement are left out.")
    $Bv.rejects([.cursorInvalid, .notOwner, .accountUnknown])
    $Bv.route(method = "GET", path = "/api/accounts/{account}/days") $Bv.scope("wallet:read") $Bv.answers("DayPage") {
  account @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  limit @1 :UInt32 = 31 $Bv.min(1) $Bv.max(366);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
}

struct DayPage {
  currency @0 :Text;
  items @1 :List(DayRow);
  nextCursor @2 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @3 :UInt64 $Bv.doc("Events that the view is behind.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor is not one that this list has given.");
const notOwner :Bv.Rejection = (code = "not_owner", why = "It is somebody else's.");
const accountUnknown :Bv.Rejection = (code = "account_unknown", why = "There is no such account.");
