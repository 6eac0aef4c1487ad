# What the door would say, and why.
@0xf1e500f5708fdf9d;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::identity::explanation::wire");

struct Why $Bv.doc("Whether somebody may do something, and which rule says so. Nothing is done.") $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/access/why") $Bv.scope("access:read") $Bv.answers("Ruling") {
  who @0 :Text $Bv.entityId $Bv.example("\"alice\"") $Bv.doc("A principal, or the e-mail address of a person.");
  entity @1 :Text $Bv.minLength(1) $Bv.maxLength(300) $Bv.example("\"cart/bob\"") $Bv.doc("TYPE/ID; TYPE to listen to all; query.");
  action @2 :Text $Bv.minLength(1) $Bv.maxLength(100) $Bv.example("\"clear\"") $Bv.doc("A command, read, listen or notify; or a query's name.");
  roles @3 :Text $Bv.optional $Bv.maxLength(600) $Bv.doc("With spaces between them. Else the person's; of anybody else: customer.");
  input @4 :Text $Bv.optional $Bv.maxLength(100000) $Bv.doc("The command's fields or the query's, as JSON.");
}

struct Ruling {
  allowed @0 :Bool;
  code @1 :Text $Bv.doc("With which he would be refused.");
  rule @2 :Text $Bv.doc("That has decided: FILE:LINE of a policy, or the scope.");
  because @3 :Text;
  roles @4 :List(Text);
}
