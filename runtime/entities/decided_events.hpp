// A command that appends events which another region has decided. Its bytes are a marker, a body hash and the events.
// The marker is not a valid start of a Cap'n Proto message, so the API gateway rejects such a command from a client.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/schema/cluster/outbox.hpp"
#include "runtime/entities/aggregate.hpp"

namespace bv::runtime {

/// As a segment table, it announces more segments than any reader accepts.
inline constexpr std::string_view decided_marker = "bv-merge";

inline bool is_decided(bytes_view command) { return command.starts_with(decided_marker); }

/// `body_hash` stands for the command when its ID is seen again, because a second decision may yield other events.
bytes encode_decided(std::vector<outbox::decided_event> events, std::uint64_t body_hash);

/// What a record stores to recognize a command: its hash, or the one that encode_decided() was given.
std::uint64_t body_hash_of(bytes_view command);

/// As aggregate_type::handle(), for a command that is_decided(). Errors: `not_mergeable`, `malformed_message`.
result<std::vector<encoded_event>> apply_decided(const aggregate_type& type, entity_state& state, bytes_view command,
                                                 const context& ctx);

}  // namespace bv::runtime
