# What an order is paid with.
@0xb1e7c0a1d5f05103;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::commerce::wire");

enum Provider {
  card @0;    # whoever the config names; the mock by default
  wallet @1;  # the customer's own
}

struct Means {
  provider @0 :Provider;
  token @1 :Text $Bv.maxLength(255) $Bv.pattern("[A-Za-z0-9_-]*") $Bv.doc("What the provider has given the browser for the card.") $Bv.example("\"pm_card_visa\"");
}
