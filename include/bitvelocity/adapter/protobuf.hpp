// Protobuf messages without a schema, and the Snappy compression that Prometheus applies to them.
//
// - `entries`: the fields of a message
// - `put_message`, `put_number`, `put_text`
// - `snappy_compress`
#pragma once

#include "protocols/grpc/protobuf/wire.hpp"
#include "protocols/http/packing/snappy.hpp"
