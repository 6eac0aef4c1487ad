# What is wrong with the lines of an import.
@0xb1e7c0a1d5f0ca04;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Fault = import "/actors/shop/catalogue/contracts/product_import.capnp".Fault;

$Cxx.namespace("bv::catalogue::import_faults::wire");

struct ListImportFaults $Bv.doc("The faulty lines of an import, in the order of the file.") $Bv.rejects([.cursorInvalid, .importUnknown])
    $Bv.route(method = "GET", path = "/api/catalog/imports/{importId}/faults") $Bv.scope("catalogue:read") $Bv.answers("FaultPage") {
  importId @0 :Text $Bv.entityId $Bv.example("\"spring\"");
  limit @1 :UInt32 = 100 $Bv.min(1) $Bv.max(1000);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
}

struct FaultPage {
  items @0 :List(Fault);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Events that the view is behind.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor is not one that this list has given.");
const importUnknown :Bv.Rejection = (code = "import_unknown", why = "There is no such import.");
