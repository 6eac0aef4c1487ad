// The typed actor that a BitVelocity node publishes on `[caf] listen`, for programs that use CAF 0.17. It needs no
// BitVelocity library and no type registration. See docs/api/caf.md.
#pragma once

#include <caf/atom.hpp>
#include <caf/error.hpp>
#include <caf/message.hpp>
#include <caf/typed_actor.hpp>
#include <cstdint>
#include <string>
#include <vector>

namespace bv::caf_gateway {

using login_atom = caf::atom_constant<caf::atom("login")>;
using command_atom = caf::atom_constant<caf::atom("command")>;
using read_atom = caf::atom_constant<caf::atom("read")>;
using query_atom = caf::atom_constant<caf::atom("query")>;
using subscribe_atom = caf::atom_constant<caf::atom("subscribe")>;
using next_atom = caf::atom_constant<caf::atom("next")>;
using cancel_atom = caf::atom_constant<caf::atom("cancel")>;

inline constexpr login_atom login_atom_v{};
inline constexpr command_atom command_atom_v{};
inline constexpr read_atom read_atom_v{};
inline constexpr query_atom query_atom_v{};
inline constexpr subscribe_atom subscribe_atom_v{};
inline constexpr next_atom next_atom_v{};
inline constexpr cancel_atom cancel_atom_v{};

/// An entity is named as "cart/alice". Any request can fail with an error that details_of() explains.
/// A released signature never changes: CAF compares the signatures when a client connects.
using gateway_actor = caf::typed_actor<
    // (token or API key) -> principal. With an empty token, the client certificate is the credential.
    caf::replies_to<login_atom, std::string>::with<std::string>,
    // (token, user to act for, tenant) -> principal. Each may be empty.
    caf::replies_to<login_atom, std::string, std::string, std::string>::with<std::string>,
    // (entity, command, fields as JSON, idempotency key or "") -> receipt as JSON
    caf::replies_to<command_atom, std::string, std::string, std::string, std::string>::with<std::string>,
    // The same, with the version that the entity must have.
    caf::replies_to<command_atom, std::string, std::string, std::string, std::string, std::uint64_t>::with<std::string>,
    // (entity) -> (version, state as JSON)
    caf::replies_to<read_atom, std::string>::with<std::uint64_t, std::string>,
    // (query, parameters as JSON) -> result as JSON
    caf::replies_to<query_atom, std::string, std::string>::with<std::string>,
    // (comma-separated event types or "", entity or "") -> (subscription, cursor). Starts at the end of the log.
    caf::replies_to<subscribe_atom, std::string, std::string>::with<std::uint64_t, std::string>,
    // The same, after a cursor. An empty cursor is the start of the log.
    caf::replies_to<subscribe_atom, std::string, std::string, std::string>::with<std::uint64_t, std::string>,
    // (subscription) -> (event envelopes as JSON, the cursor after them). Waits for events; after about 15 seconds
    // without any, the list is empty.
    caf::replies_to<next_atom, std::uint64_t>::with<std::vector<std::string>, std::string>,
    // (subscription) -> whether it existed
    caf::replies_to<cancel_atom, std::uint64_t>::with<bool>>;

/// The same actor, with requests that end in a W3C traceparent. Nodes of earlier releases do not have this interface.
using traced_gateway_actor = gateway_actor::extend<
    // (entity, command, fields, key, traceparent)
    caf::replies_to<command_atom, std::string, std::string, std::string, std::string, std::string>::with<std::string>,
    // (entity, command, fields, key, version, traceparent)
    caf::replies_to<command_atom, std::string, std::string, std::string, std::string, std::uint64_t,
                    std::string>::with<std::string>,
    // (entity, traceparent)
    caf::replies_to<read_atom, std::string, std::string>::with<std::uint64_t, std::string>,
    // (query, parameters, traceparent)
    caf::replies_to<query_atom, std::string, std::string, std::string>::with<std::string>>;

/// The category of the node's errors. Their context holds the members of error_details, in order.
inline constexpr caf::atom_value error_category = caf::atom("bv");

struct error_details {
  std::string kind;     ///< such as "forbidden"; retry after "overloaded", "unavailable" and "timeout"
  std::string code;     ///< stable, such as "not_yours"; see docs/reference/errors.md
  std::string message;  ///< for people
  std::string context;  ///< the field at fault, if any
  std::int32_t retry_after_ms = 0;
};

/// For one of CAF's own errors, such as a request timeout, only `message` is set.
inline error_details details_of(const caf::error& error) {
  using text = std::string;
  if (!error || error.category() != error_category ||
      !error.context().match_elements<text, text, text, text, std::int32_t>())
    return {"", "", to_string(error), "", 0};
  const auto& values = error.context();
  return {values.get_as<text>(0), values.get_as<text>(1), values.get_as<text>(2), values.get_as<text>(3),
          values.get_as<std::int32_t>(4)};
}

}  // namespace bv::caf_gateway
