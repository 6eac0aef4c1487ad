# How two nodes introduce themselves when one has dialed the other: a Hello each way, or a Refusal instead of it. What goes
# around these messages is described in protocols/cluster/channel/frame.hpp; it and Refusal stay as they are in every later version, so that any
# two versions can tell each other why they don't speak.
@0xb1e7c0a1d5f04401;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::cluster::encoded::wire");

struct Hello {
  node @0 :UInt64 $Bv.doc("Identifies one incarnation of a data directory.");
  instance @1 :UInt64 $Bv.doc("Random per process. Lets a node detect that it has dialed itself.");
  cluster @2 :UInt64 $Bv.doc("0: belongs to none yet.");
  name @3 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]*") $Bv.doc("Its certificate is for this name.");
  address @4 :Text $Bv.maxLength(300) $Bv.pattern("[^[:cntrl:]]*") $Bv.doc("HOST:PORT where it listens for the others.");
  featureLevel @5 :UInt32;
  membersVersion @6 :UInt64 $Bv.doc("Number of membership events known to the node. A node with a lower version accepts an unknown peer.");
  hasLog @7 :Bool $Bv.doc("The node's logs are not empty. It can found or belong to a cluster, but cannot join one.");
  meaning @8 :UInt64 $Bv.doc("Hash of the node's Meanings, the schemas of stored events and states; 0 if not reported.");
  meanings @9 :Data $Bv.doc("The full Meanings. Sent by the dialed node if the dialer's hash differs.");
  cafNode @10 :Data $Bv.doc("The CAF node id that the sender's BASP handshake will have. Empty: it does not offer BASP.");
  apps @11 :Text $Bv.optional $Bv.maxLength(500) $Bv.pattern("[a-z0-9_,]*") $Bv.doc("The applications that are on, separated by commas. Absent: the program's default.");
  reservedNames @12 :List(Text) $Bv.doc("Types (type:NAME) and sagas (saga:NAME) of applications that are off and have stored data.");
  settingDigests @13 :List(UInt64) $Bv.doc("Of the settings that all nodes must share: a hash of the name in the upper half, and of the value in the lower.");
  partNumber @14 :UInt16;
  partCount @15 :UInt16 $Bv.doc("Not 0 if the node's log is one part of a restore. See storage/holdings/restored_part.hpp.");
  partFingerprint @16 :UInt64;
  partTerm @17 :UInt64;
  zone @18 :Text $Bv.maxLength(64) $Bv.pattern("[A-Za-z0-9._-]*") $Bv.doc("The [node] zone; empty if it has none.");
}

struct Refusal {
  code @0 :Text $Bv.minLength(1) $Bv.maxLength(64) $Bv.pattern("[a-z0-9_]*");
  message @1 :Text $Bv.maxLength(1000) $Bv.pattern("[^[:cntrl:]]*");
}
