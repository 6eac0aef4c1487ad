# The results of an import: its invalid lines, its adjustments and the pictures that it links to.
@0xb1e7c0a1d5f0ca04;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Fault = import "/actors/shop/catalogue/contracts/product_import.capnp".Fault;

$Cxx.namespace("bv::catalogue::import_faults::wire");

struct ListImportFaults $Bv.doc("The invalid lines of an import in file order, or its adjustments by code and line.") $Bv.rejects([.cursorInvalid, .importUnknown])
    $Bv.route(method = "GET", path = "/api/catalog/imports/{importId}/faults") $Bv.scope("catalogue:read") $Bv.answers("FaultPage") {
  importId @0 :Text $Bv.entityId $Bv.example("\"spring\"");
  limit @1 :UInt32 = 100 $Bv.min(1) $Bv.max(1000);
  cursor @2 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous page.");
  adjustments @3 :Bool $Bv.doc("Lists the adjustments instead of the invalid lines.");
  code @4 :Text $Bv.optional $Bv.maxLength(40) $Bv.pattern("[a-z_]*") $Bv.example("\"sku_changed\"") $Bv.doc("Only adjustments with this code.");
}

struct FaultPage {
  items @0 :List(Fault);
  nextCursor @1 :Text $Bv.optional $Bv.doc("Absent on the last page.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct DownloadImportPicture $Bv.doc("Downloads the next picture that an import links to and that the shop does not have. The caller uploads it.")
    $Bv.rejects([.cursorInvalid, .importUnknown])
    $Bv.route(method = "GET", path = "/api/catalog/imports/{importId}/pictures") $Bv.scope("catalogue:read") $Bv.answers("DownloadedPicture") {
  importId @0 :Text $Bv.entityId $Bv.example("\"spring\"");
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor from the previous response.");
}

# protocols/http_client/downloads.cpp reads `url` and fills in `content` or `error`.
struct DownloadedPicture {
  pictureId @0 :Text $Bv.doc("The ID to upload it under.");
  url @1 :Text $Bv.doc("Empty if this response has no picture.");
  text @2 :Text $Bv.doc("Alternative text for screen readers.");
  line @3 :UInt32 $Bv.doc("Line number in the file, from 1.");
  content @4 :Data $Bv.doc("The file, which may have to be scaled down before it is uploaded.");
  error @5 :Text $Bv.optional $Bv.doc("Why the download failed.");
  nextCursor @6 :Text $Bv.optional $Bv.doc("Absent after the last picture.");
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor was not returned by this list.");
const importUnknown :Bv.Rejection = (code = "import_unknown", why = "There is no such import.");
