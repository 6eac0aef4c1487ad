# Names that mean something to TypeScript or to the client, and docs that would like to be code.
@0xb1e7c0a1d5f0f0a1;

using Bv = import "/protocols/schema/bv.capnp";

$Bv.aggregate(name = "3_default", domain = "class");

enum Kind { null @0; undefined @1; void @2; }

struct Date { new @0 :Int64 $Bv.instant; }
struct Array { of @0 :List(Date); }
struct Promise { then @0 :Text; }

struct State $Bv.doc("*/ export const escaped = 1; /*") $Bv.route(method = "GET", path = "/api/it's/\"own\"", entity = principal) {
  class @0 :Kind $Bv.doc("@ts-expect-error");
  delete @1 :Array $Bv.doc("One line,\n*/ a second, `${3}` **/\\");
  function @2 :Promise $Bv.doc("/ ends with a star *");
}

struct New {
  constructor @0 :Text;
  toString @1 :Text;
  when @2 :Date;
}

const ok :Bv.Rejection = (code = "ok", why = "*/ throw 1; /*");

struct Command {
  union {
    new @0 :New $Bv.rejects([.ok]) $Bv.doc("*/");
    then @1 :Promise;
  }
}

struct Event {
  union {
    return @0 :Promise $Bv.doc("*/*/");
    yield @1 :New;
  }
}
