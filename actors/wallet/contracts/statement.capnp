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
  with @1 :Text $Bv.doc("The counterparty account.");
  minor @2 :Int64 $Bv.doc("Negative for outgoing transfers.");
  balance @3 :Int64 $Bv.doc("The balance after the transfer.");
  memo @4 :Text $Bv.personal;
  returned @5 :Bool $Bv.doc("An outgoing transfer that was returned.");
  at @6 :Int64 $Bv.instant;
}

struct Statement $Bv.doc("Lines of an account's statement, newest first.")
    $Bv.rejects([.cursorInvalid, .notOwner, .accountUnknown])
    $Bv.route(method = "GET", path = "/api/accounts/{account}/statement") $Bv.scope("wallet:read") $Bv.answers("StatementPage") {
  account @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  limit @1 :UInt32 = 20 $Bv.min(1) $Bv.max(100);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
  direction @3 :Direction;
  with @4 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("Only transfers from or to this account.");
  since @5 :Int64 $Bv.instant $Bv.doc("Only transfers at or after this time.");
  until @6 :Int64 $Bv.instant $Bv.doc("Only transfers before this time.");
  transfer @7 :Text $Bv.optional $Bv.maxLength(128) $Bv.doc("Only the transfer with this ID and its parts: a payment's refunds, or a settlement's fee and payout.");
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
  lag @3 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

# What moved on an account in a day. The day is closed when another has begun: nothing is added to it any more.
struct DayRow {
  day @0 :Int64 $Bv.instant $Bv.doc("The start of the day.");
  received @1 :Int64;
  receivedCount @2 :UInt64;
  sent @3 :Int64;
  sentCount @4 :UInt64;
  balance @5 :Int64 $Bv.doc("The closing balance, or the current balance for today.");
}

struct DailyTotals $Bv.doc("An account's daily totals, newest first. Days without transfers are omitted.")
    $Bv.rejects([.cursorInvalid, .notOwner, .accountUnknown])
    $Bv.route(method = "GET", path = "/api/accounts/{account}/days") $Bv.scope("wallet:read") $Bv.answers("DayPage") {
  account @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  limit @1 :UInt32 = 31 $Bv.min(1) $Bv.max(366);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
}

struct DayPage {
  currency @0 :Text;
  items @1 :List(DayRow);
  nextCursor @2 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @3 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
  timeZone @4 :Text $Bv.doc("That of the store settings, or UTC.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
const notOwner :Bv.Rejection = (code = "not_owner", why = "The account or resource belongs to another user.");
const accountUnknown :Bv.Rejection = (code = "account_unknown", why = "There is no such account.");
