// A request is a signal to which the workflow can respond. A client sends it as the saga's command `receive`, with a
// command ID that ends in `request_marker` and a token. So it needs the same permissions as any other signal, on every
// protocol, and a retry is the same request.
#pragma once

#include <string>
#include <string_view>

#include "protocols/edge/ids.hpp"
#include "protocols/edge/rights/authorize.hpp"

namespace bv::edge {

/// An Idempotency-Key cannot contain it. The REPL's `request_saga` uses it too.
inline constexpr std::string_view request_marker = " request:";

inline bool asks_for_response(const element& what, std::string_view command_id) {
  return what.of->name() == "saga" && what.command->name == "receive" &&
         command_id.find(request_marker) != std::string_view::npos;
}

/// The ID under which the run stores the response. It begins with the client's token, and no other sender can obtain it.
inline std::string saga_request_id(const caller& sender, std::string_view command_id) {
  constexpr std::size_t token_size_max = 64;
  const auto token = command_id.substr(command_id.rfind(request_marker) + request_marker.size(), token_size_max);
  return std::string(token) + "." + derived_hex(command_id, sender.principal());
}

}  // namespace bv::edge
