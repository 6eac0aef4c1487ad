# The public part of the storefront settings.
@0xd3a1f6c24b7e9052;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Settings = import "/actors/shop/storefront/contracts/bv_storefront.capnp";

$Cxx.namespace("bv::storefront::bv_storefront_view::wire");

struct GetBvStorefrontFrame $Bv.doc("The storefront's appearance and the list of its legal pages.")
    $Bv.route(method = "GET", path = "/api/bv/storefront") $Bv.scope("product:read") $Bv.answers("BvStorefrontFrame") {}

struct BvStorefrontFrame {
  appearance @0 :Settings.Appearance;
  pages @1 :List(Settings.PageKind) $Bv.doc("The published legal pages.");
  lag @2 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}

struct GetBvLegalText $Bv.doc("The text of a legal page.")
    $Bv.route(method = "GET", path = "/api/bv/storefront/legal") $Bv.scope("product:read") $Bv.answers("BvLegalText") {
  kind @0 :Settings.PageKind;
}

struct BvLegalText {
  text @0 :Text $Bv.doc("Empty if the page is not published.");
  lag @1 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}
