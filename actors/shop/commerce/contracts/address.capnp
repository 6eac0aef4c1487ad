# Where goods and bills go. The fields hold the forms of all countries; which of them a country needs, rules/address.cpp knows.
@0xb1e7c0a1d5f05104;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::commerce::wire");

struct Address {
  name @0 :Text $Bv.personal $Bv.minLength(1) $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Ann Arndt\"");
  company @1 :Text $Bv.personal $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"\"");
  line1 @2 :Text $Bv.personal $Bv.minLength(1) $Bv.maxLength(150) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Lindenallee 7\"");
  line2 @3 :Text $Bv.personal $Bv.maxLength(150) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"\"");
  city @4 :Text $Bv.personal $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Berlin\"");
  region @5 :Text $Bv.maxLength(60) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.doc("State, province or prefecture: its ISO 3166-2 code or name.") $Bv.example("\"\"");
  postalCode @6 :Text $Bv.personal $Bv.maxLength(20) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"10115\"");
  country @7 :Text $Bv.minLength(2) $Bv.maxLength(2) $Bv.pattern("[A-Za-z]{2}") $Bv.example("\"DE\"") $Bv.doc("ISO 3166 code.");
  phone @8 :Text $Bv.personal $Bv.maxLength(30) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"\"");
}

# As much of an address as prices depend on.
struct Destination {
  country @0 :Text $Bv.minLength(2) $Bv.maxLength(2) $Bv.pattern("[A-Za-z]{2}") $Bv.example("\"DE\"");
  region @1 :Text $Bv.maxLength(60) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"\"");
  postalCode @2 :Text $Bv.personal $Bv.maxLength(20) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"10115\"");
}

struct Seller {
  name @0 :Text $Bv.minLength(1) $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Lindwurm Tea\"");
  address @1 :Text $Bv.minLength(1) $Bv.maxLength(500) $Bv.doc("The address lines as printed.") $Bv.example("\"Marktgasse 1\\n04109 Leipzig\"");
  country @2 :Text $Bv.minLength(2) $Bv.maxLength(2) $Bv.pattern("[A-Za-z]{2}") $Bv.example("\"DE\"") $Bv.doc("This country's taxes apply to orders without an address.");
  taxId @3 :Text $Bv.maxLength(50) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"DE999999999\"");
  timeZone @4 :Text $Bv.maxLength(64) $Bv.doc("IANA time zone for report days and invoice dates; empty for UTC.") $Bv.example("\"Europe/Berlin\"");
  invoiceRetentionYears @5 :UInt8 = 10 $Bv.max(50) $Bv.doc("For so many calendar years after its own, an invoice keeps the recipient of an erased customer. With 0, erasure removes the recipient.") $Bv.example("10");
}

# Who has sold to whom, as it was when the order was made.
struct Parties {
  shipTo @0 :Address $Bv.optional;
  billTo @1 :Address $Bv.optional $Bv.doc("Defaults to the shipping address.");
  email @2 :Text $Bv.personal;
  language @3 :Text;
  seller @4 :Seller $Bv.optional;
  emailFingerprint @5 :Text $Bv.doc("A keyed hash of the e-mail address. Set only if the order uses a promotion with a usage limit.");
}
