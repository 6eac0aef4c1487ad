# What accounts of one kind may send, whatever their currency. The id is the kind: wallet, merchant. They are data, not config: all nodes know the same, from the
# same moment on, and the journal tells who changed them. Until somebody sets or resets a wallet's, each currency has limits of its own, from the node's config.
@0xb1e7c0a1d5f07301;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::payments::limits::wire");
$Bv.aggregate(name = "limits", domain = "payments");

struct Rules $Bv.doc("Amounts are in minor units of the account's currency; 0 is no limit. Days, months and minutes are UTC's.") {
  perTransfer @0 :Int64 $Bv.min(0);
  perDay @1 :Int64 $Bv.min(0) $Bv.doc("What is held counts as well.");
  perMonth @2 :Int64 $Bv.min(0);
  transfersPerMinute @3 :UInt32;
  approvalAbove @4 :Int64 $Bv.min(0) $Bv.doc("More than this is sent when somebody has approved of it.") $Bv.example("100000");
  feeBasisPoints @5 :UInt32 $Bv.max(10000) $Bv.doc("Of a merchant's settlement: 100 is one percent.");
}

struct State $Bv.doc("The limits as they are.") $Bv.route(method = "GET", path = "/api/limits/{id}") $Bv.scope("ledger:read")
    $Bv.grants(role = "staff", scopes = ["ledger:read"]) {
  rules @0 :Rules;
  changedBy @1 :Text;
  changedAt @2 :Int64 $Bv.instant;
}

const kindUnknown :Bv.Rejection = (code = "kind_unknown", why = "It is no kind of account that can be meant here.");

struct Command {
  union {
    set @0 :Rules $Bv.scope("ledger:manage") $Bv.sender(operator) $Bv.route(method = "PUT", path = "/api/limits/{id}")
        $Bv.doc("Sets all of them; what is left out has no limit. Accepted without effect if they are so already.")
        $Bv.rejects([.kindUnknown]);
    reset @1 :Reset $Bv.scope("ledger:manage") $Bv.sender(operator) $Bv.route(method = "DELETE", path = "/api/limits/{id}") $Bv.doc("No limits any more. Accepted without effect if there are none.");
  }
}
struct Reset {}

struct Changed {
  kind @0 :Text;
  rules @1 :Rules;
  by @2 :Text;
  at @3 :Int64 $Bv.instant;
}

struct Event {
  union {
    changed @0 :Changed;
    withdrawn @1 :Withdrawn;
  }
}
struct Withdrawn { kind @0 :Text; by @1 :Text; at @2 :Int64 $Bv.instant; }
