# A model that estimates a probability from named features, and its versions (docs/apps/models.md).
@0x826130e3d24233b4;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::models::model::wire");
$Bv.aggregate(name = "bv_model", domain = "models");

struct Tree $Bv.doc("A decision tree. Each list has an element per node, in breadth-first order.") {
  left @0 :List(UInt16) $Bv.doc("The index of the left child, which the right child follows; 0 for a leaf.");
  features @1 :List(UInt16) $Bv.doc("The index of the feature that the node tests.");
  thresholds @2 :List(Float32) $Bv.doc("A value below the threshold goes left.");
  missingLeft @3 :List(Bool) $Bv.doc("Whether a missing value goes left.");
  outputs @4 :List(Float32) $Bv.doc("The log-odds that a leaf adds. For another node, the mean of its leaves over the training data.");
}

struct MissingValue { value @0 :Float32; }

struct Definition $Bv.doc("A logistic regression, which has weights and means, or a sum of trees.") {
  features @0 :List(Text) $Bv.minLength(1) $Bv.maxLength(256);
  intercept @1 :Float64 $Bv.doc("The log-odds before weights or trees are added.");
  weights @2 :List(Float64) $Bv.maxLength(256) $Bv.doc("Each feature adds weight * (value - mean) to the log-odds, or nothing if it is missing.");
  means @3 :List(Float64) $Bv.maxLength(256);
  trees @4 :List(Tree) $Bv.maxLength(1000) $Bv.doc("At most 60,000 nodes in all.");
  missing @5 :MissingValue $Bv.optional $Bv.doc("A feature with this value counts as missing, as with XGBoost's parameter `missing`.");
}

# What the digest of a definition without `missing` covers, so that the digests from before that field still match.
struct PlainDefinition {
  features @0 :List(Text);
  intercept @1 :Float64;
  weights @2 :List(Float64);
  means @3 :List(Float64);
  trees @4 :List(Tree);
}

struct Version {
  number @0 :UInt32;
  digest @1 :Text $Bv.doc("The SHA-256 of the definition.");
  featureCount @2 :UInt32;
  treeCount @3 :UInt32 $Bv.doc("0 for a logistic regression.");
  note @4 :Text;
  addedAt @5 :Int64 $Bv.instant;
}

struct State $Bv.doc("A model's versions, without their definitions.")
    $Bv.route(method = "GET", path = "/api/bv/models/{id}") $Bv.scope("bv_model:read")
    $Bv.grants(role = "staff", scopes = ["bv_model:read"]) {
  versions @0 :List(Version) $Bv.doc("At most 50, the oldest first.");
  current @1 :UInt32 $Bv.doc("The version that decides; 0 if none was promoted.");
  shadow @2 :UInt32 $Bv.doc("The version whose scores are only recorded; 0 for none.");
  previous @3 :List(UInt32) $Bv.doc("Up to 10 versions that were current before. A rollback returns to the last.");
}

struct AddVersion {
  definition @0 :Definition
      $Bv.example("{\"features\": [\"amount\"], \"intercept\": -4, \"weights\": [0.01], \"means\": [50]}");
  note @1 :Text $Bv.maxLength(300) $Bv.example("\"Trained on March\"");
}
struct Promote { number @0 :UInt32 $Bv.min(1) $Bv.example("1"); }
struct RollBack {}
struct StartShadow { number @0 :UInt32 $Bv.min(1) $Bv.example("1"); }
struct StopShadow {}

const modelInvalid :Bv.Rejection = (code = "model_invalid", why = "The definition is malformed or too large.");
const modelVersionUnknown :Bv.Rejection = (code = "model_version_unknown", why = "The model has no such version.");
const modelVersionCurrent :Bv.Rejection = (code = "model_version_current", why = "The current version cannot also be the shadow version.");
const noPreviousModel :Bv.Rejection = (code = "no_previous_model", why = "No other version was current before.");

struct Command {
  union {
    addVersion @0 :AddVersion $Bv.scope("bv_model:manage")
        $Bv.doc("Stores a definition as the next version, unless the model already has it. It is not used until it is promoted.")
        $Bv.rejects([.modelInvalid]) $Bv.route(method = "POST", path = "/api/bv/models/{id}/versions");
    promote @1 :Promote $Bv.scope("bv_model:manage") $Bv.doc("Makes a version the current one.")
        $Bv.rejects([.modelVersionUnknown]) $Bv.route(method = "POST", path = "/api/bv/models/{id}/promote");
    rollBack @2 :RollBack $Bv.scope("bv_model:manage") $Bv.doc("Undoes the last promotion.")
        $Bv.rejects([.noPreviousModel]) $Bv.route(method = "POST", path = "/api/bv/models/{id}/rollback");
    startShadow @3 :StartShadow $Bv.scope("bv_model:manage") $Bv.doc("Scores with a second version, which decides nothing.")
        $Bv.rejects([.modelVersionUnknown, .modelVersionCurrent]) $Bv.route(method = "PUT", path = "/api/bv/models/{id}/shadow");
    stopShadow @4 :StopShadow $Bv.scope("bv_model:manage") $Bv.doc("Ends shadow mode, if it is on.")
        $Bv.route(method = "DELETE", path = "/api/bv/models/{id}/shadow");
  }
}

struct VersionAdded {
  added @0 :Version;
  definition @1 :Definition;
  dropped @2 :UInt32 $Bv.doc("The unused version that made room, or 0.");
}
struct Promoted { number @0 :UInt32; digest @1 :Text; }
struct RolledBack { number @0 :UInt32; digest @1 :Text; }
struct ShadowChanged { number @0 :UInt32 $Bv.doc("0 if shadow mode has ended."); digest @1 :Text; }

struct Event {
  union {
    versionAdded @0 :VersionAdded;
    promoted @1 :Promoted;
    rolledBack @2 :RolledBack;
    shadowChanged @3 :ShadowChanged;
  }
}
