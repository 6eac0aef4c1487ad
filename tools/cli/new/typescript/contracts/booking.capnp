# A booking of a table. Only its customer can read and change it. The rules are in src/booking.ts.
@0xe7a1c0de00000001;

using Bv = import "/protocols/schema/bv.capnp";

$Bv.aggregate(name = "booking", domain = "my_project");

enum Status { pending @0; confirmed @1; expired @2; }

struct State $Bv.route(method = "GET", path = "/api/bookings/{id}") $Bv.scope("booking:read")
    $Bv.grants(role = "customer", scopes = ["booking:read", "booking:write"]) {
  customer @0 :Text $Bv.owner;
  guests @1 :UInt32;
  note @2 :Text $Bv.optional;
  status @3 :Status;
}

# --- Commands ---

struct Request {
  guests @0 :UInt32 $Bv.min(1) $Bv.max(12) $Bv.example("2");
  note @1 :Text $Bv.optional $Bv.maxLength(200);
}
struct Edit {
  guests :union { absent @0 :Void; value @1 :UInt32 $Bv.optional $Bv.min(1) $Bv.max(12); }  # an optional number
  note @2 :Text $Bv.optional $Bv.maxLength(200);
}
struct Confirm {}
struct Expire {}

const bookingExists :Bv.Rejection = (code = "booking_exists", why = "This booking ID is already used.");
const bookingUnknown :Bv.Rejection = (code = "booking_unknown", why = "There is no such booking.");
const bookingClosed :Bv.Rejection = (code = "booking_closed", why = "The booking is confirmed or has expired.");

struct Command {
  union {
    request @0 :Request $Bv.scope("booking:write") $Bv.rejects([.bookingExists])
        $Bv.route(method = "PUT", path = "/api/bookings/{id}", success = 201);
    edit @1 :Edit $Bv.scope("booking:write") $Bv.rejects([.bookingUnknown, .bookingClosed])
        $Bv.route(method = "PATCH", path = "/api/bookings/{id}");
    confirm @2 :Confirm $Bv.internal $Bv.rejects([.bookingUnknown, .bookingClosed]);  # only sagas can send these two
    expire @3 :Expire $Bv.internal $Bv.rejects([.bookingUnknown, .bookingClosed]);
  }
}

# --- Events. They are stored permanently: append new ones, and never remove or renumber any ---

struct Requested { customer @0 :Text; guests @1 :UInt32; note @2 :Text $Bv.optional; }
struct Edited {
  guests :union { absent @0 :Void; value @1 :UInt32 $Bv.optional; }
  note @2 :Text $Bv.optional;
}
struct Confirmed {}
struct Expired {}

struct Event {
  union {
    requested @0 :Requested;
    edited @1 :Edited;
    confirmed @2 :Confirmed;
    expired @3 :Expired;
  }
}
