# Gives invoices and credit notes their numbers: each once, and none is left out. There is one, with the id `main`.
# Orders' events are delivered to it many at a time (sagas/engine/delivery.hpp), so no checkout waits for it.
@0xb1e7c0a1d5f0500a;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::commerce::invoice_book::wire");
$Bv.aggregate(name = "invoice_book", domain = "ecommerce");

struct Due {
  offset @0 :UInt64;
  orderId @1 :Text;
  refundId @2 :Text $Bv.doc("Set for a credit note; empty for an invoice.");
}

struct Document {
  number @0 :Text;
  orderId @1 :Text $Bv.refers("order");
  refundId @2 :Text $Bv.doc("Set for a credit note; empty for an invoice.");
  issuedAt @3 :Int64 $Bv.instant;
  wording @4 :UInt8 $Bv.internal;  # the revision of the printed texts, so that a new one changes no issued document
}

struct State $Bv.doc("The counters for invoice and credit note numbers.") $Bv.scope("invoice:read")
    $Bv.grants(role = "staff", scopes = ["invoice:read:any", "invoice:write"]) {
  invoices @0 :UInt64 $Bv.doc("The last invoice number issued.");
  creditNotes @1 :UInt64;
  deliveredUntil @2 :List(UInt64) $Bv.internal $Bv.doc("The last event applied from each shard.");
}

struct Issue { shard @0 :UInt16; entries @1 :List(Due) $Bv.minLength(1); }
struct Open {
  invoices @0 :UInt64 $Bv.max(1000000000) $Bv.doc("The last invoice number issued by the previous system.");
  creditNotes @1 :UInt64 $Bv.max(1000000000);
}

const bookUnknown :Bv.Rejection = (code = "book_unknown", why = "The invoice book's ID must be `main`.");
const bookInUse :Bv.Rejection = (code = "book_in_use", why = "Numbers have already been issued; changing them would leave a gap.");

struct Command {
  union {
    issue @0 :Issue $Bv.internal $Bv.doc("Assigns numbers to documents that do not have one yet.");
    open @1 :Open $Bv.scope("invoice:write") $Bv.rejects([.bookUnknown, .bookInUse])
        $Bv.doc("Continues the numbering of the shop's previous system.")
        $Bv.route(method = "PUT", path = "/api/invoice-books/{id}");
  }
}

struct Issued { shard @0 :UInt16; until @1 :UInt64; documents @2 :List(Document); }
struct Opened { invoices @0 :UInt64; creditNotes @1 :UInt64; }

struct Event {
  union {
    issued @0 :Issued;
    opened @1 :Opened;
  }
}
