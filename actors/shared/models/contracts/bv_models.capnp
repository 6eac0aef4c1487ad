# The definitions of model versions, and which of them are in use.
@0x8b3ceff8f6b76c62;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
using Model = import "/actors/shared/models/contracts/model.capnp";

$Cxx.namespace("bv::models::bv_models::wire");

struct DeploymentRow {
  current @0 :UInt32;
  currentDigest @1 :Text;
  shadow @2 :UInt32;
  shadowDigest @3 :Text;
}

const modelVersionUnknown :Bv.Rejection = (code = "model_version_unknown", why = "The model has no such version.");

struct GetBvModelVersion $Bv.doc("The definition of a model version.") $Bv.rejects([.modelVersionUnknown])
    $Bv.route(method = "GET", path = "/api/bv/models/{model}/versions/{number}") $Bv.scope("bv_model:read")
    $Bv.answers("BvModelVersionDefinition") {
  model @0 :Text $Bv.entityId $Bv.example("\"checkout\"");
  number @1 :UInt32 $Bv.min(1) $Bv.example("1");
}

struct BvModelVersionDefinition {
  definition @0 :Model.Definition;
  lag @1 :UInt64 $Bv.doc("Number of events that the read model has yet to apply.");
}
