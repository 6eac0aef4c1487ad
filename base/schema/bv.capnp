# The vocabulary of a BitVelocity contract. An aggregate's .capnp file uses these annotations to say what its
# commands, events and state mean; the generator and every protocol read them by reflection.
@0xb1e7c0a1d5f04001;

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("bv::wire");

struct Aggregate {
  name @0 :Text;              # the type in addresses and routes: "cart"
  domain @1 :Text;            # first part of event types: "ecommerce" gives ecommerce.cart.item_added.v1
  snapshotEvery @2 :UInt32 = 100;   # minimum number of events between snapshots
  retainDays @3 :UInt32 = 0;  # 0 retains events forever
}

struct Route {
  method @0 :Text;            # GET, POST, PUT, PATCH, DELETE
  path @1 :Text;
  # Segments in braces: {id} is the entity's id; any other name is a field of the command or query.
  entity @2 :EntityId = path;
  # Where the entity's id comes from.
  success @3 :UInt16 = 200;   # HTTP status of an accepted command: 200, 201 or 202
  location @4 :Text;          # template of the Location header; {id} and fields as in `path`
  prefix @5 :Text;            # prefix of a `generated` id: "m-"
  saga @6 :Text;              # id of the saga that `Prefer: wait` waits for: "checkout-{orderId}"
}

enum EntityId {
  path @0;        # the {id} segment
  principal @1;   # the caller: /api/cart is the caller's own
  generated @2;   # a new id, derived from the Idempotency-Key if present, so that a retry reaches the same entity
  ean13 @3;       # a generated number with a check digit, printable as an EAN-13 barcode
}

enum Sender {
  anybody @0;
  operator @1;    # platform operators, sagas and timers
  saga @2;        # sagas and timers only; unlike an $internal command, it has routes, which return `forbidden`
  maker @3;       # operators, and the creator of a resource such as a reservation; check context::acts_for()
}

struct Rejection {
  code @0 :Text;              # stable and machine-readable: "cart_full"
  why @1 :Text;               # one human-readable sentence
}

struct Grant {
  role @0 :Text;              # anybody (includes anonymous callers), guest, customer, staff, or a custom role
  scopes @1 :List(Text);      # the suffix ":any" extends a scope to other users' entities
}

struct Retraction {
  event @0 :Text;             # the member of Event that retracts the field: "messageDeleted"
  key @1 :Text;               # a Text beside the field that the event must have too; empty for the whole entity
  eventKey @2 :Text;          # the name of that Text in the event, if it differs
  order @3 :Text;             # a Text of both that decides which is earlier, such as a stamp; empty for the log's order
  permanent @4 :Bool;         # the field is also retracted in events that follow
}

# --- On a file ---------------------------------------------------------------------------------------------
annotation aggregate @0xb1e7c0a1d5f04002 (file) :Aggregate;
# Marks the file as an aggregate's contract, which defines State, Command and Event.

# --- On anything -------------------------------------------------------------------------------------------
annotation doc @0xb1e7c0a1d5f04003 (*) :Text;
# A short description, shown in API documentation and the REPL.
annotation example @0xb1e7c0a1d5f04004 (*) :Text;
# An example value, as JSON.

# --- On fields: limits -------------------------------------------------------------------------------------
annotation min @0xb1e7c0a1d5f04005 (field) :Int64;
# The minimum of a number, inclusive.
annotation max @0xb1e7c0a1d5f04006 (field) :Int64;
# The maximum of a number, inclusive.
annotation minLength @0xb1e7c0a1d5f04007 (field) :UInt32;
# The minimum length: characters of a Text, bytes of a Data, or elements of a List.
annotation maxLength @0xb1e7c0a1d5f04008 (field) :UInt32;
# The maximum length, in the same units as $minLength.
annotation pattern @0xb1e7c0a1d5f04009 (field) :Text;
# A regular expression in RE2 syntax that must match the whole Text.
annotation optional @0xb1e7c0a1d5f0400a (field) :Void;
# A field that may be absent; std::optional in C++. Limits apply only to a present value. Declare a number, Bool or enum
# as `price :union { absent @1 :Void; value @2 :Int64 $Bv.optional; }`, with all its annotations on `value`.
annotation key @0xb1e7c0a1d5f0400b (field) :Text;
# On a List of structs: the Text field that must be unique among the elements.
annotation instant @0xb1e7c0a1d5f0400c (field) :Void;
# An Int64 timestamp in nanoseconds since 1970; bv::timestamp in C++, RFC 3339 in JSON.
annotation generated @0xb1e7c0a1d5f0400d (field) :Void;
# A Text that the API gateway fills with a new ID, unless the client supplies one.
annotation drawn @0xb1e7c0a1d5f04019 (field) :Void;
# With $generated: the ID must be unguessable, so clients may not supply it.
annotation placed @0xb1e7c0a1d5f04082 (field) :Void;
# With $generated: under `[node] placement_keys`, the ID gets a placement key, so that the entities and sagas named after it share a shard.
annotation tombstone @0xb1e7c0a1d5f04013 (field) :Void;
# A Bool of State that hides the entity: while it is true, GET returns 404. Its events are kept, unlike with $deletes.

annotation owner @0xb1e7c0a1d5f0401c (field) :Void;
# A Text of State that names the entity's owner.
# An entity with a route that has `entity = principal` is owned by the caller with the same ID.
annotation ownerOf @0xb1e7c0a1d5f0401d (field) :Text;
# A Text of State that holds the ID of an entity of the given type. That entity's owner also owns this one.

annotation personal @0xb1e7c0a1d5f0401f (field) :Void;
# A Text with personal data. The API gateway encrypts it with the owner's key and decrypts it for authorized callers.
# Handlers, read models and the journal see only ciphertext. After the owner is erased, the field reads as empty.
# Annotate the command's field and every field that the value is copied to.
annotation sealedCopyOf @0xb1e7c0a1d5f04031 (field) :Text;
# An $internal Text of a command that receives the ciphertext of the $personal field at the given path, such as
# "shipTo.postalCode". That field then reaches the handler unencrypted, and the handler stores the copy in its place.
# The copy is empty if nothing was encrypted.
annotation about @0xb1e7c0a1d5f04032 (struct) :Text;
# On State: the entity describes the entity of the given type with the same ID, as notes describe an order.
# Its $personal fields are erased and exported with the data of that entity's $owner. It grants no access.
annotation secret @0xb1e7c0a1d5f04070 (field) :Void;
# A Text such as a card token. It is empty on every protocol, unless the caller has the scope bv_fields:secret.
# It is stored as it is, and handlers, sagas and read models see it.
# On a Data or List(Data): it may hold an encoded message with such a field, so only UTF-8 text is shown.
annotation retractedBy @0xb1e7c0a1d5f04071 (field) :Retraction;
# A field of an event or of State that a later event of the entity withdraws, as a deletion does a message's text.
# It is then empty in events and past states, unless the caller has the scope bv_fields:retracted. It can be repeated.
annotation derivedFrom @0xb1e7c0a1d5f04072 (field) :Text;
# A field with data of another entity, which the given Text of the same struct names as TYPE/ID.
# It is empty unless the caller can read that entity, or reads the field as the owner of the entity that has it.
annotation exportable @0xb1e7c0a1d5f04073 (struct) :Void;
# On State of a built-in type (bv_*): webhooks, connectors and exports can carry its events if a filter names the type.
annotation ownerScope @0xb1e7c0a1d5f04030 (enumerant) :Text;
# A command that contains this value is accepted only from the entity's owner, who must also have the given scope.
# No command that needs this scope can be sent on behalf of another user.

annotation withheld @0xb1e7c0a1d5f04023 (field) :Text;
# Hides an entity from callers that lack the given scope, while a Bool is true or until an $instant has passed.
# Applies to a field of State, of an event, or of a nested struct that is not in a list.
# An event is evaluated as of the time it occurred, and is omitted for such callers.

annotation forMembers @0xb1e7c0a1d5f04050 (struct, field) :Void;
# On State: only an entity's members, and callers with the scope's suffix ":any", can read its state, events and signals.
# On a $refers field of a query: the query is rejected unless the caller can read that entity.
annotation joins @0xb1e7c0a1d5f04051 (field) :Void;
# A Text of an event: the principal that becomes a member of the entity with this event.
annotation leaves @0xb1e7c0a1d5f04052 (field) :Void;
# A Text of an event: the principal whose membership ends with this event.
annotation forAnyone @0xb1e7c0a1d5f04053 (field) :Void;
# A Bool of an event: whether, from this event on, non-members with the scope can read the entity too.

annotation fingerprintOf @0xb1e7c0a1d5f04040 (field) :Text;
# A Text of a command that the API gateway overwrites with a keyed hash of the named $personal field of that command.
# The hash ignores ASCII case and is equal for all users of a tenant, so handlers can compare their values.

annotation entityId @0xb1e7c0a1d5f04016 (field) :Void;
# A Text that must be a valid entity ID in length and characters. $maxLength may restrict it further.
annotation refers @0xb1e7c0a1d5f04021 (field) :Text;
# A Text that holds the ID of an entity of the given type. GraphQL resolves the reference, as it does for $ownerOf.
annotation ifAbsent @0xb1e7c0a1d5f04017 (field) :Text;
# On an $optional field whose omission has an effect: describes that effect, such as "the remaining amount".
# An explicit `null` is then rejected, because it often indicates a value lost by mistake.

# --- On the members of the Command union, on State, on queries ------------------------------------------------
annotation route @0xb1e7c0a1d5f0400e (field, struct) :Route;
# The REST route.
annotation scope @0xb1e7c0a1d5f0400f (field, struct) :Text;
# The scope that the caller needs, such as "cart:manage". Defaults to TYPE:read or TYPE:write.
# On Event, it is the scope needed to subscribe, and defaults to the scope of State.
# Access to other users' entities requires the scope with the suffix ":any".
annotation method @0xb1e7c0a1d5f04022 (field, struct) :Text;
# On a command or State: an additional gRPC method name, such as "ReserveStock".
annotation grants @0xb1e7c0a1d5f04020 (struct) :Grant;
# On State, once per role: the scopes that the role is granted.
annotation rejects @0xb1e7c0a1d5f0401b (field, struct) :List(Rejection);
# On a command or query: its possible rejections.
# Generates rejected(), unknown(), malformed() and forbidden() in the file's namespace, which accept only these codes.
annotation internal @0xb1e7c0a1d5f04010 (field) :Void;
# On a command: only timers and sagas send it, and no protocol exposes it.
# On a field: no protocol shows it, except RPC to a caller with the scope bv_fields:internal.
annotation timer @0xb1e7c0a1d5f0401a (field) :Void;
# On an $internal command: the entity's timer sends it at the time that wake_up() returns.
# The aggregate must define wake_up().
annotation signal @0xb1e7c0a1d5f04054 (field) :UInt32;
# On a command: it is not stored and does not reach the entity. Every node keeps it in memory for this many seconds,
# for the entity's subscribers and for queries. Use it for typing indicators and presence.
annotation sender @0xb1e7c0a1d5f04015 (field) :Sender;
# On a command: the permitted sender. Other callers are rejected with `forbidden` on every protocol.

# --- On the members of the Event union ------------------------------------------------------------------------
annotation version @0xb1e7c0a1d5f04011 (field) :UInt16;
# The schema version of the event's payload. Defaults to 1.
annotation replacedBy @0xb1e7c0a1d5f04060 (field) :Text;
# Names a later member that replaces this event. The aggregate's upcaster converts the event before handlers see it.
# Clients receive it as it was stored.
annotation deletes @0xb1e7c0a1d5f04061 (field) :Void;
# The event deletes its entity permanently: reads return 404, commands are rejected, and earlier events are erased.
# It must be the last event of its command.

# --- On the members of both unions: writes in two regions -----------------------------------------------------
annotation mergeable @0xb1e7c0a1d5f04080 (field) :Void;
# On a command: a follower region decides it without the primary, provided that all its events are $mergeable.
# On an event: it can be appended to the entity later, after events that its command did not see, and more than once.
annotation notifies @0xb1e7c0a1d5f04081 (field) :Void;
# On a $mergeable event whose only purpose is a notification. It is left out when the commands that a failover lost are
# merged, because the former primary may have sent the notification.

# --- On a query struct: its response -----------------------------------------------------------------------------
annotation answers @0xb1e7c0a1d5f04012 (struct) :Text;
# The name of the response struct, which must be in the same file.
annotation everybodys @0xb1e7c0a1d5f0401e (struct) :Void;
# The query returns other users' data, so it requires its scope with the suffix ":any".
annotation file @0xb1e7c0a1d5f04014 (struct) :Void;
# The response is a file, such as an image. HTTP sends only its `content` (Data), with its `mediaType` (Text).
annotation mediaTypes @0xb1e7c0a1d5f04018 (struct) :List(Text);
# With $file: the possible media types.
