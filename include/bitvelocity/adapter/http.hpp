// HTTP routes that no contract describes, such as a provider's callbacks.
//
// - `places`: the node's HTTP server
// - `route_table`, `endpoint`
// - `request`, `response`
// - `kept_request`: a copy for another thread
// - `credential_of`, `bearer_token`, `client_address`
// - the table `[http]`
#pragma once

#include "protocols/http/core/field_list.hpp"
#include "protocols/http/core/kept_request.hpp"
#include "protocols/http/core/message.hpp"
#include "protocols/http/identity.hpp"
#include "protocols/http/places.hpp"
#include "protocols/http/route_table.hpp"
#include "protocols/http/settings.hpp"
