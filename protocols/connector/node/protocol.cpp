// Connectors have no config table of their own: each broker's protocol declares them (docs/api/connectors.md).
#include "protocols/edge/protocol.hpp"

#include "protocols/connector/node/service.hpp"

namespace bv::connector {

edge::protocol protocol() { return {.name = "connector", .make = make_service}; }

}  // namespace bv::connector
