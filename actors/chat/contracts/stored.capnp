# The rows of the chat read models. views/keys.hpp has their keys.
@0x9e57917823d1f892;

using Cxx = import "/capnp/c++.capnp";
using Room = import "/actors/chat/contracts/room.capnp";

$Cxx.namespace("bv::chat::stored::wire");

struct RoomRow {
  kind @0 :Room.RoomKind;
  name @1 :Text;
  topic @2 :Text;
  pair @3 :List(Text);
  closed @4 :Bool;
  memberCount @5 :UInt32;
  messageCount @6 :UInt64;
  lastMessageId @7 :Text;
  lastStamp @8 :Text;
  lastLoggedStamp @9 :Text;  # leaves out the posts that a follower region has yet to pass to the primary
  unorderedUpTo @10 :Text;   # up to this stamp, the numbers of messages may differ from their order
}

struct MemberRow {
  role @0 :Room.RoomRole;
  readUpTo @1 :Text;
  readCount @2 :UInt64;           # the number of the message at readUpTo
  unreadMentions @3 :List(Text);  # sorted: see views/mentions.hpp
}

struct ReactionRow {
  emoji @0 :Text;
  user @1 :Text;
  stamp @2 :Text;
  withdrawn @3 :Bool;
}

struct MessageRow {
  id @0 :Text;
  stamp @1 :Text;
  number @2 :UInt64;  # counted from 1, in the order of arrival
  author @3 :Text;
  text @4 :Text;
  editStamp @5 :Text;
  deleted @6 :Bool;
  replyTo @7 :Text;
  mentions @8 :List(Text);
  hasPicture @9 :Bool;
  picture @10 :Room.PictureInfo;
  reactions @11 :List(ReactionRow);  # sorted by emoji and user
}

struct PictureRow {
  content @0 :Text;
  deleted @1 :Bool;
}

struct ProfileRow {
  name @0 :Text;
  hidesReceipts @1 :Bool;
  erased @2 :Bool;
}

struct MembershipsRow { rooms @0 :List(Text); }
struct EmailRow { email @0 :Text; }
struct MarkerRow {}  # the key is the information
