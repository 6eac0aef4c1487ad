// The handler: a stateless process that the node calls. bv.ts is generated from the contracts.
import { booking } from "./booking.js";
import { serve } from "./bv.js";
import { confirmation } from "./confirmation.js";
import { bookings } from "./my_bookings.js";

serve([booking, confirmation, bookings], { path: ".handler.sock" });
