# An account of the ledger: somebody's wallet, a merchant's takings, the fees, or the outside world, where money comes from and goes to.
#
# Money moves in two events. `sent` takes it off one account, for good: nothing can refuse it any more but an account that is not there. `received` puts it
# on the other, a moment later, exactly once. In between it is on its way, which the books know from the two events. So at every place of the log
#
#   the sum of all balances + what is on its way = 0
#
#   available ──hold──▶ held ──post──▶ sent ··▶ received by another
#       ▲                 │
#       └─release, expiry─┘
#
# Money is made nowhere but at the platform's `outside` accounts, and only the sagas of top-ups and settlements move it there. Whose an account can be, its id
# says: actors/wallet/rules/account_names.hpp.
@0xb1e7c0a1d5f07001;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Risk = import "/actors/shared/risk/contracts/bv_risk.capnp";

$Cxx.namespace("bv::payments::account::wire");
$Bv.aggregate(name = "account", domain = "payments", snapshotEvery = 1000);

enum Kind {
  unopened @0;   # never seen from outside
  wallet @1;
  merchant @2;
  fees @3;
  outside @4;    # may be below 0: what it lacks is what all others have
}

struct Hold {
  id @0 :Text;
  to @1 :Text;
  minor @2 :Int64;
  expiresAt @3 :Int64 $Bv.instant;
  bySaga @4 :Bool $Bv.doc("The hold belongs to a payment in progress. Only its saga can post or release it.");
}

# What has left the account in the present day, month and minute, each counted from 1970 in UTC.
struct Spent {
  day @0 :UInt32;
  dayMinor @1 :Int64;
  month @2 :UInt32;
  monthMinor @3 :Int64;
  minute @4 :UInt32;
  minuteCount @5 :UInt32;
}

struct Place { shard @0 :UInt16; offset @1 :UInt64; }

struct State $Bv.doc("The current state of the account. Amounts are in minor units of its currency.")
    $Bv.route(method = "GET", path = "/api/accounts/{id}") $Bv.scope("wallet:read")
    $Bv.grants(role = "customer", scopes = ["wallet:read", "wallet:manage", "wallet:pay"])
    $Bv.grants(role = "merchant", scopes = ["wallet:read", "merchant:manage"])
    $Bv.grants(role = "staff", scopes = ["wallet:read:any"]) {
  id @0 :Text;
  owner @1 :Text $Bv.owner;
  kind @2 :Kind;
  currency @3 :Text;
  balance @4 :Int64 $Bv.doc("A wallet is below 0 if the provider took back a top-up that was already spent.");
  held @5 :Int64 $Bv.doc("The part of the balance that is on hold.");
  available @6 :Int64 $Bv.doc("The balance minus the held amount.");
  holds @7 :List(Hold) $Bv.key("id") $Bv.maxLength(1200);
  openedAt @8 :Int64 $Bv.instant;
  updatedAt @9 :Int64 $Bv.instant;
  deliveredUntil @10 :List(Place) $Bv.internal $Bv.doc("The last event applied from each shard that sent money.");
  name @11 :Text $Bv.doc("The merchant name shown to customers.");
  spent @12 :Spent $Bv.internal;
}

struct Open { currency @0 :Text $Bv.pattern("[A-Z]{3}") $Bv.minLength(3) $Bv.maxLength(3) $Bv.example("\"USD\""); }
struct Establish {
  kind @0 :Kind;
  owner @1 :Text $Bv.minLength(1) $Bv.maxLength(128);
  currency @2 :Text $Bv.pattern("[A-Z]{3}") $Bv.minLength(3) $Bv.maxLength(3);
  name @3 :Text $Bv.maxLength(100) $Bv.optional;
}
struct OpenMerchant {
  name @0 :Text $Bv.minLength(1) $Bv.maxLength(100) $Bv.example("\"Corner Bakery\"");
  currency @1 :Text $Bv.pattern("[A-Z]{3}") $Bv.minLength(3) $Bv.maxLength(3) $Bv.example("\"USD\"");
}
struct Settle { settlementId @0 :Text $Bv.generated $Bv.minLength(1) $Bv.maxLength(100); }
struct Transfer {
  transferId @0 :Text $Bv.generated $Bv.minLength(1) $Bv.maxLength(128);
  to @1 :Text $Bv.entityId $Bv.example("\"bob\"");
  amount @2 :Money $Bv.example("{\"minor\": 1250, \"currency\": \"USD\"}");
  memo @3 :Text $Bv.personal $Bv.maxLength(140) $Bv.optional;
}
struct PutOnHold {
  holdId @0 :Text $Bv.generated $Bv.minLength(1) $Bv.maxLength(128);
  to @1 :Text $Bv.entityId;
  amount @2 :Money;
  seconds @3 :UInt32 = 300 $Bv.min(1) $Bv.max(2592000) $Bv.doc("Seconds until the hold is released automatically.");
}
struct Post {
  holdId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  amount @1 :Money $Bv.optional $Bv.ifAbsent("the full amount") $Bv.doc("Defaults to the full amount. Any remainder is released.");
  memo @2 :Text $Bv.personal $Bv.maxLength(140) $Bv.optional;
}
struct HoldForProvider {
  holdId @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  to @1 :Text $Bv.entityId;
  amount @2 :Money;
}
struct Release { holdId @0 :Text $Bv.minLength(1) $Bv.maxLength(128); }

struct Delivered {
  offset @0 :UInt64;
  transferId @1 :Text;
  from @2 :Text;
  minor @3 :Int64;
  currency @4 :Text;
  memo @5 :Text $Bv.personal;
  returned @6 :Bool $Bv.doc("The money was sent from this account and could not be received.");
}
struct Receive {
  shard @0 :UInt16;
  entries @1 :List(Delivered) $Bv.minLength(1);
}
struct Expire {}

const accountExists :Bv.Rejection = (code = "account_exists", why = "The account already exists with different details.");
const currencyUnknown :Bv.Rejection = (code = "currency_unknown", why = "There is no such currency.");
const idReserved :Bv.Rejection = (code = "id_reserved", why = "No account of this kind may have this ID.");
const notOwner :Bv.Rejection = (code = "not_owner", why = "The account or resource belongs to another user.");
const kindUnknown :Bv.Rejection = (code = "kind_unknown", why = "This kind of account is not valid here.");
const accountUnknown :Bv.Rejection = (code = "account_unknown", why = "There is no such account.");
const amountNotPositive :Bv.Rejection = (code = "amount_not_positive", why = "The amount must be positive.");
const amountTooLarge :Bv.Rejection = (code = "amount_too_large", why = "The amount exceeds the supported maximum.");
const currencyMixed :Bv.Rejection = (code = "currency_mixed", why = "The amounts are in different currencies.");
const sameAccount :Bv.Rejection = (code = "same_account", why = "The source and destination accounts are the same.");
const recipientUnknown :Bv.Rejection = (code = "recipient_unknown", why = "No account with this ID can receive money.");
const insufficientFunds :Bv.Rejection = (code = "insufficient_funds", why = "The available balance is too low.");
const approvalNeeded :Bv.Rejection = (code = "approval_needed", why = "This amount requires approval, or the payment a fraud check. Send it as a payment intent.");
const aboveLimit :Bv.Rejection = (code = "above_limit", why = "The amount exceeds the per-transfer, daily or monthly limit.");
const tooManyTransfers :Bv.Rejection = (code = "too_many_transfers", why = "The account has reached its limit of transfers per minute.");
const holdConflict :Bv.Rejection = (code = "hold_conflict", why = "Another hold already has this ID.");
const tooManyHolds :Bv.Rejection = (code = "too_many_holds", why = "The account has the maximum number of holds.");
const holdUnknown :Bv.Rejection = (code = "hold_unknown", why = "The hold was released or posted, has expired, or does not exist.");
const aboveHold :Bv.Rejection = (code = "above_hold", why = "The amount exceeds the hold.");
const notMerchant :Bv.Rejection = (code = "not_merchant", why = "The account is not a merchant account.");
const nothingToSettle :Bv.Rejection = (code = "nothing_to_settle", why = "There is nothing to pay out.");

struct Command {
  union {
    open @0 :Open $Bv.scope("wallet:manage") $Bv.route(method = "POST", path = "/api/wallets", entity = principal, success = 201, location = "/api/accounts/{id}")
        $Bv.doc("Opens the caller's wallet. Idempotent. The currency can be changed until the first transaction.")
        $Bv.rejects([.accountExists, .currencyUnknown, .idReserved, .notOwner]);
    establish @1 :Establish $Bv.scope("ledger:manage") $Bv.sender(operator)
        $Bv.doc("Opens an account of any kind. Idempotent.")
        $Bv.rejects([.accountExists, .kindUnknown, .currencyUnknown, .idReserved]);
    transfer @2 :Transfer $Bv.scope("wallet:pay") $Bv.route(method = "POST", path = "/api/transfers", entity = principal, success = 201, location = "/api/accounts/{id}/statement?transfer={transferId}")
        $Bv.doc("Sends money to another account.")
        $Bv.rejects([.accountUnknown, .notOwner, .amountNotPositive, .amountTooLarge, .currencyMixed, .sameAccount, .recipientUnknown,
                     .insufficientFunds, .approvalNeeded, .aboveLimit, .tooManyTransfers]);
    putOnHold @3 :PutOnHold $Bv.scope("wallet:pay")
        $Bv.doc("Holds money for another account until the hold is posted, is released or expires. Idempotent.")
        $Bv.rejects([.accountUnknown, .notOwner, .amountNotPositive, .amountTooLarge, .currencyMixed, .sameAccount, .recipientUnknown,
                     .insufficientFunds, .approvalNeeded, .aboveLimit, .tooManyTransfers, .holdConflict, .tooManyHolds]);
    post @4 :Post $Bv.scope("wallet:pay") $Bv.doc("Transfers all or part of a hold.")
        $Bv.rejects([.accountUnknown, .notOwner, .holdUnknown, .aboveHold, .amountNotPositive, .currencyMixed, .amountTooLarge, .recipientUnknown]);
    release @5 :Release $Bv.scope("wallet:pay") $Bv.doc("Releases a hold. No effect if it is no longer open.")
        $Bv.rejects([.accountUnknown, .notOwner]);
    receive @6 :Receive $Bv.internal $Bv.doc("Credits incoming transfers. Never rejected; duplicates are ignored.");
    expire @7 :Expire $Bv.internal $Bv.timer $Bv.doc("Sent by the account's timer when a hold expires.");
    openMerchant @8 :OpenMerchant $Bv.scope("merchant:manage") $Bv.route(method = "POST", path = "/api/merchants", entity = generated, prefix = "m-", success = 201, location = "/api/accounts/{id}")
        $Bv.doc("Opens a merchant account for the caller, with a generated ID. Idempotent. The currency and name can be changed until the first transaction.")
        $Bv.rejects([.accountExists, .currencyUnknown, .idReserved]);
    settle @9 :Settle $Bv.scope("merchant:manage") $Bv.route(method = "POST", path = "/api/accounts/{id}/settlements", success = 202, location = "/api/accounts/{id}/statement?transfer={settlementId}")
        $Bv.doc("Pays out a merchant's funds, minus the fee.")
        $Bv.rejects([.accountUnknown, .notOwner, .notMerchant, .nothingToSettle, .tooManyHolds]);
    holdForProvider @10 :HoldForProvider $Bv.internal
        $Bv.doc("Holds money that the payment provider has already moved, regardless of the balance and the limits. Idempotent.")
        $Bv.rejects([.accountUnknown, .notOwner, .amountNotPositive, .amountTooLarge, .currencyMixed, .tooManyHolds]);
  }
}

struct Opened {
  id @0 :Text;
  owner @1 :Text;
  kind @2 :Kind;
  currency @3 :Text;
  at @4 :Int64 $Bv.instant;
  name @5 :Text;
}
struct Sent {
  transferId @0 :Text;
  to @1 :Text;
  amount @2 :Money;
  memo @3 :Text $Bv.personal;
  holdId @4 :Text $Bv.doc("The hold that was posted, if any.");
  balance @5 :Int64 $Bv.doc("The balance after the transfer.");
  at @6 :Int64 $Bv.instant;
}
struct Received {
  shard @0 :UInt16;
  entries @1 :List(Delivered);
  balance @2 :Int64 $Bv.doc("The balance after all these transfers.");
  at @3 :Int64 $Bv.instant;
}
struct Refused {
  shard @0 :UInt16;
  offset @1 :UInt64;
  transferId @2 :Text;
  from @3 :Text;
  amount @4 :Money;
  reason @5 :Text $Bv.doc("account_unknown or currency_mixed.");
  at @6 :Int64 $Bv.instant;
}
struct Held { hold @0 :Hold; at @1 :Int64 $Bv.instant; }
struct HoldReleased { holdId @0 :Text; expired @1 :Bool; at @2 :Int64 $Bv.instant; }

struct SettlementBegan {
  settlementId @0 :Text;
  fee @1 :Money;
  payout @2 :Money;
  at @3 :Int64 $Bv.instant;
  feeTo @4 :Text;
  payoutTo @5 :Text;
}
struct RiskAssessed { assessment @0 :Risk.Assessment $Bv.internal; at @1 :Int64 $Bv.instant; }

struct Event {
  union {
    opened @0 :Opened;
    sent @1 :Sent;
    received @2 :Received;
    refused @3 :Refused $Bv.doc("An incoming transfer was rejected and is returned to its sender.");
    held @4 :Held;
    holdReleased @5 :HoldReleased;
    settlementBegan @6 :SettlementBegan $Bv.doc("The fee and payout are on hold and will be sent shortly.");
    riskAssessed @7 :RiskAssessed $Bv.doc("Emitted only while fraud scoring is on.");
  }
}
