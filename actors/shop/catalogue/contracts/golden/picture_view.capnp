# Pictures as a shop's pages show them.
@0xb1e7c0a1d5f0ca02;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::catalogue::picture_view::wire");

struct ShownPicture {
  url @0 :Text $Bv.doc("Of its largest size; with ?width= of another.");
  width @1 :UInt32;
  height @2 :UInt32;
  text @3 :Text;
  widths @4 :List(UInt32) $Bv.doc("That it is served in, the smallest first.");
}

struct GetPictureFile $Bv.doc("A picture as WebP.") $Bv.rejects([.pictureUnknown])
    $Bv.route(method = "GET", path = "/api/catalog/pictures/{picture}/file") $Bv.scope("product:read") $Bv.answers("PictureFile") {
  picture @0 :Text $Bv.entityId $Bv.example("\"teapot-front\"");
  width @1 :UInt32 $Bv.max(100000) $Bv.doc("The smallest size that has so many pixels is served. 0: the largest.");
}

struct PictureFile $Bv.file $Bv.mediaTypes(["image/webp"]) {
  mediaType @0 :Text;
  content @1 :Data;
  lag @2 :UInt64 $Bv.doc("Events that the view is behind.");
}

const pictureUnknown :Bv.Rejection = (code = "picture_unknown", why = "There is no such picture.");
