// A read model that lists a customer's bookings.
import { view, type Rows, type Types } from "./bv.js";

function put(rows: Rows<Types.BookingRow>, row: Types.BookingRow): void {
  rows.put(["id", row.id], row);
  rows.put(["customer", row.customer, row.id], row);
}

function update(rows: Rows<Types.BookingRow>, id: string, changes: Partial<Types.BookingRow>): void {
  const row = rows.get(["id", id]);
  if (row) put(rows, { ...row, ...changes });
}

export const bookings = view("bookings", {
  row: "BookingRow",
  revision: 1, // raise it when a function or the row changes, so that the node rebuilds the rows
  on: {
    "booking.requested": ({ customer, guests }, rows, { id }) => put(rows, { id, customer, guests, status: "pending" }),
    "booking.edited": ({ guests }, rows, { id }) => update(rows, id, guests ? { guests } : {}),
    "booking.confirmed": (_event, rows, { id }) => update(rows, id, { status: "confirmed" }),
    "booking.expired": (_event, rows, { id }) => update(rows, id, { status: "expired" }),
  },
  queries: { MyBookings: { page: ["customer", { caller: true }] } },
});
