# What the door would say, and why.
@0xf1e500f5708fdf9d;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::identity::explanation::wire");

struct Why $Bv.doc("Explains whether a principal may perform an action, and which rule decides. The action is not performed.") $Bv.everybodys
    $Bv.route(method = "GET", path = "/api/access/why") $Bv.scope("access:read") $Bv.answers("Ruling") {
  who @0 :Text $Bv.entityId $Bv.example("\"alice\"") $Bv.doc("A principal, or a user's e-mail address.");
  entity @1 :Text $Bv.minLength(1) $Bv.maxLength(300) $Bv.example("\"bv_person/bob\"") $Bv.doc("TYPE/ID for an entity, TYPE to listen to all entities of a type, or query.");
  action @2 :Text $Bv.minLength(1) $Bv.maxLength(100) $Bv.example("\"clear\"") $Bv.doc("A command, read, listen or notify; or a query's name.");
  roles @3 :Text $Bv.optional $Bv.maxLength(600) $Bv.doc("Space-separated roles. Defaults to the user's roles, or to customer for other principals.");
  input @4 :Text $Bv.optional $Bv.maxLength(100000) $Bv.doc("The fields of the command or query, as JSON.");
}

struct Ruling {
  allowed @0 :Bool;
  code @1 :Text $Bv.doc("The error code if the action would be denied.");
  rule @2 :Text $Bv.doc("The deciding rule: FILE:LINE of a policy, or the scope.");
  because @3 :Text;
  roles @4 :List(Text);
}
