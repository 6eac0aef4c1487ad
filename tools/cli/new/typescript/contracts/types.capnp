# The inputs of sagas, and the rows and queries of read models.
@0xe7a1c0de00000002;

using Bv = import "/protocols/schema/bv.capnp";

struct Confirmation { booking @0 :Text $Bv.entityId; }

struct BookingRow { id @0 :Text; customer @1 :Text; guests @2 :UInt32; status @3 :Text; }

struct MyBookings $Bv.doc("Lists the caller's bookings.") $Bv.route(method = "GET", path = "/api/bookings")
    $Bv.scope("booking:read") $Bv.answers("BookingsPage") {
  limit @0 :UInt32 = 50 $Bv.min(1) $Bv.max(200);
  cursor @1 :Text $Bv.optional $Bv.maxLength(2100);
}

struct BookingsPage {
  items @0 :List(BookingRow);
  nextCursor @1 :Text $Bv.optional;
}
