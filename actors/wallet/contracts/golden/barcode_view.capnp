# What is known of barcodes by those who pay them, and the barcode as a picture.
@0xb1e7c0a1d5f07402;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Money = import "/protocols/schema/common.capnp".Money;
using Status = import "/actors/wallet/contracts/barcode.capnp".Status;

$Cxx.namespace("bv::payments::barcode_view::wire");

struct BarcodeRow {
  id @0 :Text;
  account @1 :Text;
  owner @2 :Text;
  amount @3 :Money;
  memo @4 :Text;
  once @5 :Bool;
  expiresAt @6 :Int64 $Bv.instant;
  status @7 :Status;
  code @8 :Text;
}

enum Symbology {
  qr @0;
  code128 @1;
  ean13 @2;
}
enum PictureFormat {
  svg @0;
  png @1;
  text @2;  # what a scanner reads from it: for printers that draw barcodes themselves
}

struct BarcodePicture $Bv.doc("A barcode as a picture, for whoever owns it. An EAN-13 says the number alone, so only codes that are paid many times can be one. A PNG fits a receipt of 58 mm, dot by dot. The format text is what a scanner reads from it, for printers that draw barcodes themselves.")
    $Bv.rejects([.barcodeUnknown, .notOwner, .symbologyUnfit])
    $Bv.route(method = "GET", path = "/api/barcodes/{id}/picture") $Bv.scope("barcode:read") $Bv.answers("Picture") {
  id @0 :Text $Bv.minLength(1) $Bv.maxLength(128);
  symbology @1 :Symbology;
  format @2 :PictureFormat;
}

struct Picture $Bv.file $Bv.mediaTypes(["image/svg+xml", "image/png", "text/plain"]) {
  mediaType @0 :Text;
  content @1 :Data;
  lag @2 :UInt64 $Bv.doc("Events that the view is behind.");
}

const barcodeUnknown :Bv.Rejection = (code = "barcode_unknown", why = "There is no such barcode.");
const notOwner :Bv.Rejection = (code = "not_owner", why = "It is somebody else's.");
const symbologyUnfit :Bv.Rejection = (code = "symbology_unfit", why = "The barcode can't be drawn in this symbology.");
