@0xc81f4a26e07b93d5;

using Bv = import "/protocols/schema/bv.capnp";

$Bv.aggregate(name = "purse", domain = "test");

struct State { balance @0 :Int64; serial @1 :UInt64; }
struct Amount { amount @0 :Int64 $Bv.min(1); }
struct Dollars { dollars @0 :UInt32; }
struct Withdraw { amount @0 :Int64 $Bv.min(1); }
struct Close {}
struct Number { serial @0 :UInt64; }

const purseEmpty :Bv.Rejection = (code = "purse_empty", why = "The balance is too low.");

struct Command {
  union {
    deposit @0 :Amount;
    payIn @1 :Dollars;
    withdraw @2 :Withdraw $Bv.rejects([.purseEmpty]);
    close @3 :Close;
    number @4 :Number;
  }
}

struct PaidIn { dollars @0 :UInt32; }
struct Deposited { amount @0 :Int64; }
struct Withdrawn { amount @0 :Int64; }
struct Closed {}
struct Numbered { serial @0 :UInt64; }

struct Event {
  union {
    paidIn @0 :PaidIn $Bv.replacedBy("deposited");
    deposited @1 :Deposited;
    withdrawn @2 :Withdrawn;
    closed @3 :Closed $Bv.deletes;
    numbered @4 :Numbered;
  }
}
