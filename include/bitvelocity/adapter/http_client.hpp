// Outgoing HTTP requests.
//
// - `url`, `options`, `get`
// - `connection`, `request`
// - `dispatcher`: requests in the background
// - `authorities`: trusted certificates
// - `parse_foreign_url`, `checked_addresses`: for URLs that users supply
#pragma once

#include "protocols/http_client/authorities.hpp"
#include "protocols/http_client/client.hpp"
#include "protocols/http_client/connection.hpp"
#include "protocols/http_client/dispatcher.hpp"
#include "protocols/http_client/guard.hpp"
