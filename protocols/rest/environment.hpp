#pragma once

#include <functional>
#include <string>

#include "protocols/edge/live/event_source.hpp"
#include "protocols/http/endpoint.hpp"

namespace bv::rest {

// What every endpoint here is made of.
using edge::contract_book;
using edge::unknown_type;
using http::call;
using http::endpoint;
using http::method;
using http::reply;
using http::request;
using http::response;
using http::target;

/// What endpoints work with. Everything outlives them.
struct environment : edge::event_source {
  edge::worker_pool& blocking;
};

/// http::answer_from_worker() with what is kept on this node, as lists and histories: unless `wanted` is stale it is
/// first brought level with all that was committed anywhere, so that the answer misses nothing that somebody was told
/// before.
void answer_from_level_node(const environment& around, runtime::consistency wanted, const reply& answer,
                            std::function<result<response>()> make);

}  // namespace bv::rest
