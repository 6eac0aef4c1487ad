# What staff write down about an order; it has the order's id. It is apart from the order, whose customer may read all of that.
@0xb1e7c0a1d5f0500b;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::commerce::order_notes::wire");
$Bv.aggregate(name = "order_notes", domain = "ecommerce");

struct Note {
  id @0 :Text;
  text @1 :Text;
  by @2 :Text;
  at @3 :Int64 $Bv.instant;
}

struct State $Bv.doc("The notes on an order, oldest first.")
    $Bv.route(method = "GET", path = "/api/orders/{id}/notes") $Bv.scope("order:fulfil") {
  notes @0 :List(Note) $Bv.key("id") $Bv.maxLength(200);
}

struct AddNote { text @0 :Text $Bv.minLength(1) $Bv.maxLength(2000) $Bv.example("\"Rings twice.\""); }
struct Strike { noteId @0 :Text $Bv.minLength(1) $Bv.maxLength(128) $Bv.example("\"1\""); }

const orderUnknown :Bv.Rejection = (code = "order_unknown", why = "There is no such order.");
const tooManyNotes :Bv.Rejection = (code = "too_many_notes", why = "The order has as many notes as it may.");

struct Command {
  union {
    addNote @0 :AddNote $Bv.scope("order:fulfil") $Bv.doc("Adds a note.") $Bv.rejects([.orderUnknown, .tooManyNotes])
        $Bv.route(method = "POST", path = "/api/orders/{id}/notes", success = 201);
    strike @1 :Strike $Bv.scope("order:fulfil") $Bv.doc("Takes a note off the list; the history keeps it.")
        $Bv.route(method = "DELETE", path = "/api/orders/{id}/notes/{noteId}");
  }
}

struct Written { note @0 :Note; }
struct Struck { noteId @0 :Text; }

struct Event {
  union {
    written @0 :Written;
    struck @1 :Struck;
  }
}
