# The live updates of one author, under the author's user ID. Followers are its members, so a user's event stream of this
# type announces the posts of everyone they follow. Events carry no text, because members can read the whole history and a
# deleted post must stay hidden. The platform keeps the members, so the state does not grow with them.
@0xf33d6a1c52b7e402;

using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";

$Cxx.namespace("bv::feed::author::wire");
$Bv.aggregate(name = "bv_author", domain = "feed", snapshotEvery = 20);  # small state; keeps the load before a post short

enum Change {
  posted @0;
  edited @1;
  deleted @2;
}

struct State $Bv.doc("An author as a source of live updates for followers.") $Bv.forMembers
    $Bv.route(method = "GET", path = "/api/bv/feed/authors/{id}") $Bv.scope("bv_feed:read") {
  lastPostId @0 :Text $Bv.doc("The post that was announced last. It may have been deleted since.");
}

struct SetFollower {
  user @0 :Text $Bv.entityId $Bv.example("\"ada\"");
  following @1 :Bool;
}
struct Announce {
  postId @0 :Text $Bv.entityId $Bv.example("\"p1\"");
  change @1 :Change;
}

struct Command {
  union {
    setFollower @0 :SetFollower $Bv.internal $Bv.doc("Starts or ends a user's live updates.");
    announce @1 :Announce $Bv.internal $Bv.doc("Notifies the followers of a new or changed post.");
  }
}

struct Followed { user @0 :Text $Bv.joins; }
struct Unfollowed { user @0 :Text $Bv.leaves; }
struct Posted { author @0 :Text; postId @1 :Text; }
struct Edited { author @0 :Text; postId @1 :Text; }
struct Deleted { author @0 :Text; postId @1 :Text; }

struct Event {
  union {
    followed @0 :Followed;
    unfollowed @1 :Unfollowed;
    posted @2 :Posted;
    edited @3 :Edited;
    deleted @4 :Deleted;
  }
}
