# A picture of a product. What is uploaded is not kept: only its sizes are, as WebP, upright and without what the camera noted.
@0xb1e7c0a1d5f0ca01;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::catalogue::picture::wire");
$Bv.aggregate(name = "picture", domain = "catalogue");

struct State $Bv.doc("The picture as it stands.")
    $Bv.route(method = "GET", path = "/api/catalog/pictures/{id}") $Bv.scope("catalogue:read")
    $Bv.grants(role = "staff", scopes = ["catalogue:read", "product:write"]) {
  width @0 :UInt32 $Bv.doc("Of its largest size, in pixels.");
  height @1 :UInt32;
  text @2 :Text $Bv.doc("What it shows, for who can't see it.");
  digest @3 :Text $Bv.doc("Of what was uploaded.");
  removed @4 :Bool $Bv.tombstone;
}

struct Upload {
  content @0 :Data $Bv.minLength(1) $Bv.maxLength(1000000) $Bv.doc("JPEG, PNG or WebP, of 16 million pixels at most.")
      $Bv.example("\"iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGP4z8AAAAMBAQDJ/pLvAAAAAElFTkSuQmCC\"");
  text @1 :Text $Bv.maxLength(300) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"A red teapot\"") $Bv.doc("What it shows, for who can't see it.");
}

struct Describe {
  text @0 :Text $Bv.maxLength(300) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"A red teapot, from above\"");
}

struct Remove {}

const pictureInvalid :Bv.Rejection = (code = "picture_invalid", why = "It is no JPEG, PNG or WebP that can be read.");
const pictureTooLarge :Bv.Rejection = (code = "picture_too_large", why = "It has too many pixels.");
const pictureUnknown :Bv.Rejection = (code = "picture_unknown", why = "There is no such picture.");

struct Command {
  union {
    upload @0 :Upload $Bv.scope("product:write") $Bv.doc("Makes the picture, or replaces it.")
        $Bv.rejects([.pictureInvalid, .pictureTooLarge])
        $Bv.route(method = "PUT", path = "/api/catalog/pictures/{id}");
    describe @1 :Describe $Bv.scope("product:write") $Bv.doc("Changes its text.") $Bv.rejects([.pictureUnknown])
        $Bv.route(method = "PUT", path = "/api/catalog/pictures/{id}/text");
    remove @2 :Remove $Bv.scope("product:write") $Bv.doc("It is served no more; without effect if it is not there.")
        $Bv.route(method = "DELETE", path = "/api/catalog/pictures/{id}");
  }
}

struct Size {
  width @0 :UInt32;
  height @1 :UInt32;
  webp @2 :Data;
}

struct Uploaded {
  sizes @0 :List(Size) $Bv.doc("The smallest first.");
  text @1 :Text;
  digest @2 :Text;
}
struct Described { text @0 :Text; }
struct Removed {}

struct Event {
  union {
    uploaded @0 :Uploaded;
    described @1 :Described;
    removed @2 :Removed;
  }
}
