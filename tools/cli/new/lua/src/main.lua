-- The node loads this file. Each module defines one part of the service.
require("booking")
require("confirmation")
require("my_bookings")
