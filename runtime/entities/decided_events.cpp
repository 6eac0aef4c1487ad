#include "runtime/entities/decided_events.hpp"

#include <cstring>
#include <utility>

#include "base/hash.hpp"
#include "base/schema/contract.hpp"
#include "runtime/entities/entity.hpp"

namespace bv::runtime {
namespace {

constexpr std::size_t decided_header_size = decided_marker.size() + sizeof(std::uint64_t);

}  // namespace

bytes encode_decided(std::vector<outbox::decided_event> events, std::uint64_t body_hash) {
  bytes command(decided_marker);
  command.resize(decided_header_size);
  std::memcpy(&command[decided_marker.size()], &body_hash, sizeof(body_hash));
  return command + encode(outbox::decided_events{std::move(events)});
}

std::uint64_t body_hash_of(bytes_view command) {
  if (!is_decided(command) || command.size() < decided_header_size) return hash64(command);
  std::uint64_t body_hash = 0;
  std::memcpy(&body_hash, command.data() + decided_marker.size(), sizeof(body_hash));
  return body_hash;
}

result<std::vector<encoded_event>> apply_decided(const aggregate_type& type, entity_state& state, bytes_view command,
                                                 const context& ctx) {
  outbox::decided_events decided;
  BV_TRY(decode(command.substr(std::min(command.size(), decided_header_size)), decided));
  std::vector<encoded_event> events;
  events.reserve(decided.events.size());
  for (auto& event : decided.events) {
    const auto* const known = type.contract().find_event(event.ordinal);
    if (!known || !known->mergeable)
      return failure(error_kind::invalid, "not_mergeable",
                     "event " + std::to_string(event.ordinal) + " of " + type.contract().name() +
                         " is not $Bv.mergeable on this node; run the same contracts in both regions");
    events.push_back({event.ordinal, std::move(event.payload)});
  }
  state.half_evolved = true;
  auto version = ctx.version;
  for (const auto& event : events) BV_TRY(replay_event(type, ctx.self, ++version, state, event.payload));
  state.half_evolved = false;
  return events;
}

}  // namespace bv::runtime
