# The vocabulary of a BitVelocity contract. An aggregate's .capnp file uses these annotations to say what its
# commands, events and state mean; the generator and every protocol read them by reflection.
@0xb1e7c0a1d5f04001;

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("bv::wire");

struct Aggregate {
  name @0 :Text;              # the type in addresses and routes: "cart"
  domain @1 :Text;            # first part of event types: "ecommerce" gives ecommerce.cart.item_added.v1
  snapshotEvery @2 :UInt32 = 100;   # events between two snapshots, at least
  retainDays @3 :UInt32 = 0;  # 0 keeps the events for ever
}

struct Route {
  method @0 :Text;            # GET, POST, PUT, PATCH, DELETE
  path @1 :Text;
  # Segments in braces: {id} is the entity's id; any other name is a field of the command or query.
  entity @2 :EntityId = path;
  # Where the entity's id comes from.
  success @3 :UInt16 = 200;   # HTTP status of an accepted command: 200, 201 or 202
  location @4 :Text;          # template of the Location header; {id} and fields as in `path`
  prefix @5 :Text;            # what a `generated` id begins with: "m-"
  saga @6 :Text;              # id of the saga that the command starts, "checkout-{orderId}": `Prefer: wait` waits for its end
}

enum EntityId {
  path @0;        # the {id} segment
  principal @1;   # the caller: /api/cart is the caller's own
  generated @2;   # a new id; derived from the Idempotency-Key where there is one, so that a retry meets the same entity
  ean13 @3;       # the same, as a number with a check digit that can be printed as an EAN-13 barcode
}

enum Sender {
  anybody @0;
  operator @1;    # who runs the platform; and its sagas and timers
  saga @2;        # sagas and timers only. Unlike an $internal command it has its routes, and those who ask there are told `forbidden`
  maker @3;       # who has made what it is about, as a reservation; and operators. Who that was, the entity knows: its rules ask context::acts_for()
}

struct Rejection {
  code @0 :Text;              # stable, for programs: "cart_full"
  why @1 :Text;               # one sentence for people
}

struct Grant {
  role @0 :Text;              # anybody (who shows nothing too), guest, customer, staff, or one of your own
  scopes @1 :List(Text);      # with ":any" behind it for what belongs to others
}

# --- On a file ---------------------------------------------------------------------------------------------
annotation aggregate @0xb1e7c0a1d5f04002 (file) :Aggregate;  # the file is an aggregate's contract: it has State, Command and Event

# --- On anything -------------------------------------------------------------------------------------------
annotation doc @0xb1e7c0a1d5f04003 (*) :Text;          # one sentence for people; reaches OpenAPI and the REPL
annotation example @0xb1e7c0a1d5f04004 (*) :Text;      # a JSON value

# --- On fields: limits -------------------------------------------------------------------------------------
annotation min @0xb1e7c0a1d5f04005 (field) :Int64;     # of a number, inclusive
annotation max @0xb1e7c0a1d5f04006 (field) :Int64;     # likewise
annotation minLength @0xb1e7c0a1d5f04007 (field) :UInt32;  # of a Text in characters, of a Data in bytes, of a List in elements
annotation maxLength @0xb1e7c0a1d5f04008 (field) :UInt32;  # likewise
annotation pattern @0xb1e7c0a1d5f04009 (field) :Text;  # RE2 syntax, matched against the whole Text
annotation optional @0xb1e7c0a1d5f0400a (field) :Void; # a Text, List or struct that may be absent; std::optional in C++
annotation key @0xb1e7c0a1d5f0400b (field) :Text;      # a List of structs whose elements differ in this Text field
annotation instant @0xb1e7c0a1d5f0400c (field) :Void;  # an Int64 in ns since 1970; bv::timestamp in C++, RFC 3339 in JSON
annotation generated @0xb1e7c0a1d5f0400d (field) :Void;    # a Text that the edge fills with a new id, unless the client brings one of his own
annotation drawn @0xb1e7c0a1d5f04019 (field) :Void;      # beside $generated: it must not be guessed, so no client brings it
annotation tombstone @0xb1e7c0a1d5f04013 (field) :Void;  # a Bool of State: once true the entity is gone; a GET answers 404

annotation owner @0xb1e7c0a1d5f0401c (field) :Void;      # a Text of State: the entity belongs to who is named there. So does one to the caller whose id it has by a route with `entity = principal`
annotation ownerOf @0xb1e7c0a1d5f0401d (field) :Text;    # a Text of State with the id of an entity of this type: it belongs to whom that belongs

annotation personal @0xb1e7c0a1d5f0401f (field) :Void;
# A Text about a person. The door seals it with the key of whom the entity belongs to, and opens it for who may see it: rules, read models and the journal
# have it sealed, and once he is erased it is empty. It is marked in the command, and wherever it goes from there.

annotation withheld @0xb1e7c0a1d5f04023 (field) :Text;
# A scope, on a Bool or an $instant of State or of an event, or of a struct in them that is in no list. While it is true, or until that moment, there is
# no such entity for who lacks the scope. An event is judged by the moment at which it happened, and is left out for him.

annotation entityId @0xb1e7c0a1d5f04016 (field) :Void;   # a Text that is some entity's id: has the length and the characters of one. $maxLength may say less
annotation refers @0xb1e7c0a1d5f04021 (field) :Text;   # a Text with the id of an entity of this type, as one with $ownerOf has: GraphQL leads there
annotation ifAbsent @0xb1e7c0a1d5f04017 (field) :Text;
# Of an $optional field: what leaving it out does, where that acts: "all that is left". `null` is then refused: it often is a value that got lost.

# --- On the members of the Command union, on State, on queries ------------------------------------------------
annotation route @0xb1e7c0a1d5f0400e (field, struct) :Route;  # where REST offers it
annotation scope @0xb1e7c0a1d5f0400f (field, struct) :Text;  # what the caller must have been granted: "cart:manage"
# On Event too, for hearing them; else State's counts. Without one it is TYPE:read or TYPE:write. For what belongs to others he needs it with ":any" behind it.
annotation method @0xb1e7c0a1d5f04022 (field, struct) :Text;  # on a command or on State: one more name of its method in gRPC, "ReserveStock"
annotation grants @0xb1e7c0a1d5f04020 (struct) :Grant;       # on State, once for each role: what who has it may do
annotation rejects @0xb1e7c0a1d5f0401b (field, struct) :List(Rejection);
# On a command or a query: how it may be refused. With it the file's namespace has rejected(), unknown(), malformed() and forbidden(), which take no other code.
annotation internal @0xb1e7c0a1d5f04010 (field) :Void;
# On a command: sent by timers and sagas only; no protocol offers it. On a field of State: no protocol shows it.
annotation timer @0xb1e7c0a1d5f0401a (field) :Void;
# Beside $internal, on a command: the entity's own timer sends it, when the rules' wake_up() says. Rules without that function are refused.
annotation sender @0xb1e7c0a1d5f04015 (field) :Sender;
# On a command: who may send it. Anybody else is refused with the code `forbidden`, on every wire.

# --- On the members of the Event union ------------------------------------------------------------------------
annotation version @0xb1e7c0a1d5f04011 (field) :UInt16;      # the payload's schema version; 1 if absent

# --- On a query struct: its answer -------------------------------------------------------------------------------
annotation answers @0xb1e7c0a1d5f04012 (struct) :Text;       # the name of the struct in the same file that answers it
annotation everybodys @0xb1e7c0a1d5f0401e (struct) :Void;   # it shows what belongs to others: its scope is needed with ":any"
annotation file @0xb1e7c0a1d5f04014 (struct) :Void;
# The answer is a file, as a picture: HTTP sends its `content` (Data) alone, with its `mediaType` (Text).
annotation mediaTypes @0xb1e7c0a1d5f04018 (struct) :List(Text);  # beside $file: what the file may be
