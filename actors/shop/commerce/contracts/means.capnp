# What an order is paid with.
@0xb1e7c0a1d5f05103;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::commerce::wire");

enum Provider {
  card @0;    # whoever the config names; the mock by default
  wallet @1 $Bv.ownerScope("wallet:pay");  # the customer's own
  bankTransfer @2;  # staff record the receipt, and pay refunds by hand
}

struct Means {
  provider @0 :Provider;
  token @1 :Text $Bv.secret $Bv.maxLength(255) $Bv.pattern("[A-Za-z0-9_-]*") $Bv.doc("The card token that the payment provider issued to the browser.") $Bv.example("\"pm_card_visa\"");
  hosted @2 :Bool $Bv.doc("For a card without a token: the customer pays on the provider's page, at the payment's `redirectUrl`.") $Bv.example("false");
}

# Where customers send bank transfers.
struct BankAccount {
  holder @0 :Text $Bv.minLength(1) $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Mugs Ltd\"");
  number @1 :Text $Bv.minLength(1) $Bv.maxLength(50) $Bv.pattern("[A-Za-z0-9 -]+") $Bv.doc("The IBAN, or the account number.") $Bv.example("\"DE02 1203 0000 0000 2020 51\"");
  bankCode @2 :Text $Bv.maxLength(20) $Bv.pattern("[A-Za-z0-9 -]*") $Bv.doc("The BIC, sort code or routing number.") $Bv.example("\"BYLADEM1001\"");
  bankName @3 :Text $Bv.maxLength(100) $Bv.pattern("[^\\x00-\\x1f]*") $Bv.example("\"Example Bank\"");
}

struct BankTransferTerms {
  account @0 :BankAccount;
  days @1 :UInt32 = 7 $Bv.min(1) $Bv.max(60) $Bv.doc("How long an order waits for the transfer, with its goods reserved.") $Bv.example("7");
}

# A payment that waits for the customer: on the provider's page, or by bank transfer.
struct PaymentWait {
  payBy @0 :Int64 $Bv.instant;
  account @1 :BankAccount $Bv.optional $Bv.doc("Set for a bank transfer.");
}
