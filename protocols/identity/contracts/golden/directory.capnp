# Lists of people and of API keys.
@0xeae9bef99396f2ad;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::identity::directory::wire");

struct PersonRow {
  id @0 :Text;
  email @1 :Text $Bv.personal;
  roles @2 :List(Text);
  suspended @3 :Bool;
}

struct KeyRow {
  id @0 :Text;
  owner @1 :Text;
  name @2 :Text $Bv.personal;
  scopes @3 :List(Text);
  expiresAt @4 :Int64 $Bv.instant;
  lastUsedAt @5 :Int64 $Bv.instant;
}

const cursorInvalid :Bv.Rejection = (code = "cursor_invalid", why = "The cursor is not one that this list has given.");

struct ListPeople $Bv.doc("All who have an account.") $Bv.rejects([.cursorInvalid]) $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/people") $Bv.scope("person:read") $Bv.answers("PeoplePage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
}

struct MyKeys $Bv.doc("Your API keys.") $Bv.rejects([.cursorInvalid])
    $Bv.route(method = "GET", path = "/api/me/keys") $Bv.scope("apikey:read") $Bv.answers("KeysPage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
}

struct ListKeys $Bv.doc("Everybody's API keys.") $Bv.rejects([.cursorInvalid]) $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/keys") $Bv.scope("apikey:read") $Bv.answers("KeysPage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(1000) $Bv.doc("nextCursor of the page before.");
}

struct PeoplePage {
  items @0 :List(PersonRow);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Events that the list is behind.");
}

struct KeysPage {
  items @0 :List(KeyRow);
  nextCursor @1 :Text $Bv.optional;
  lag @2 :UInt64 $Bv.doc("Events that the list is behind.");
}
