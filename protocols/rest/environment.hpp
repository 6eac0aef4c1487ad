#pragma once

#include "protocols/edge/door/door.hpp"
#include "protocols/http/endpoint.hpp"

namespace bv::rest {

// What every endpoint here is made of.
using edge::contract_book;
using edge::exists;
using edge::unknown_type;
using http::call;
using http::endpoint;
using http::method;
using http::reply;
using http::request;
using http::response;
using http::target;

/// What endpoints work with. Everything outlives them.
struct environment {
  edge::door& door;
  edge::worker_pool& blocking;
};

}  // namespace bv::rest
