# The settings of the storefront. A tenant has one, with the ID `main`. Visitors read the public part through
# bv_storefront_view.capnp. Names and routes carry the platform's prefix, so that they cannot collide with a user's.
@0xd3a1f6c24b7e9051;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::storefront::bv_storefront::wire");
$Bv.aggregate(name = "bv_storefront", domain = "ecommerce");

struct Appearance $Bv.doc("An empty field selects the built-in default.") {
  headline @0 :Text $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Tea from small gardens\"");
  tagline @1 :Text $Bv.maxLength(200) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Packed in Leipzig.\"") $Bv.doc("The line below the headline.");
  logo @2 :Text $Bv.maxLength(128) $Bv.pattern("([A-Za-z0-9][A-Za-z0-9._-]*)?") $Bv.example("\"logo-1\"") $Bv.doc("The ID of a catalogue picture.");
  accentColour @3 :Text $Bv.maxLength(7) $Bv.pattern("(#[0-9A-Fa-f]{6})?") $Bv.example("\"#8a1c4a\"") $Bv.doc("The colour of buttons and links, as #RRGGBB.");
  bannerColour @4 :Text $Bv.maxLength(7) $Bv.pattern("(#[0-9A-Fa-f]{6})?") $Bv.example("\"#fdf0d5\"") $Bv.doc("The background of the headline and of highlights, as #RRGGBB. Defaults to a tint of the accent colour.");
}

enum PageKind {
  terms @0;
  privacy @1;
  withdrawal @2;
  contact @3;
}

struct LegalPage {
  kind @0 :PageKind;
  text @1 :Text $Bv.maxLength(100000) $Bv.pattern("[^\\x00-\\x08\\x0b\\x0c\\x0e-\\x1f]*") $Bv.example("\"# Scope\\n\\nThese terms apply to all orders.\"")
      $Bv.doc("Plain text. A blank line ends a paragraph, and a line that starts with `# ` is a heading.");
}

struct OrderMail {
  email @0 :Text $Bv.maxLength(254) $Bv.pattern("([A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]+@[A-Za-z0-9-]+(\\.[A-Za-z0-9-]+)*)?") $Bv.example("\"orders@shop.example\"")
      $Bv.doc("Receives an e-mail for each paid order. Empty for none.");
}

struct State $Bv.doc("The current storefront settings.")
    $Bv.route(method = "GET", path = "/api/bv/storefronts/{id}") $Bv.scope("shop:write") {
  appearance @0 :Appearance;
  pages @1 :List(LegalPage) $Bv.doc("The published legal pages.");
  orderMail @2 :OrderMail;
}

const shopUnknown :Bv.Rejection = (code = "shop_unknown", why = "The shop's ID must be `main`.");

struct Command {
  union {
    setAppearance @0 :Appearance $Bv.scope("shop:write") $Bv.doc("Replaces the logo, the headline and the colours.")
        $Bv.rejects([.shopUnknown]) $Bv.route(method = "PUT", path = "/api/bv/storefronts/{id}/appearance");
    setPage @1 :LegalPage $Bv.scope("shop:write") $Bv.doc("Publishes a legal page. An empty text removes the page.")
        $Bv.rejects([.shopUnknown]) $Bv.route(method = "PUT", path = "/api/bv/storefronts/{id}/pages/{kind}");
    setOrderMail @2 :OrderMail $Bv.scope("shop:write") $Bv.doc("Sets the address that is notified of each paid order.")
        $Bv.rejects([.shopUnknown]) $Bv.route(method = "PUT", path = "/api/bv/storefronts/{id}/order-mail");
  }
}

struct AppearanceSet { appearance @0 :Appearance; }
struct PagePublished { page @0 :LegalPage; }
struct PageRemoved { kind @0 :PageKind; }
struct OrderMailSet { orderMail @0 :OrderMail; }

struct Event {
  union {
    appearanceSet @0 :AppearanceSet;
    pagePublished @1 :PagePublished;
    pageRemoved @2 :PageRemoved;
    orderMailSet @3 :OrderMailSet;
  }
}
