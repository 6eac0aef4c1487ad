#include "runtime/entities/deletion.hpp"

#include <algorithm>
#include <utility>

#include "base/hash.hpp"
#include "base/schema/tombstone.hpp"
#include "runtime/entities/remembered.hpp"
#include "runtime/upgrading.hpp"

namespace bv::runtime {

error entity_deleted(const entity_key& key) {
  return {error_kind::not_found, "entity_deleted",
          std::string(key.type_and_id()) + " has been deleted, and its ID cannot be used again"};
}

result<void> check_deletion(const aggregate_type& type, std::span<const encoded_event> events, const facts& known) {
  const auto& contract = type.contract();
  if (!contract.deletable()) return {};
  const auto deleting =
      std::ranges::find_if(events, [&](const auto& event) { return contract.deletes(event.ordinal); });
  if (deleting == events.end()) return {};
  if (deleting + 1 != events.end())
    return failure(error_kind::internal, "handler_answer_invalid",
                   contract.events()[deleting->ordinal].name + " deletes the entity, so it must be the last event");
  if (!cluster_is_below(known, level_after_0_2)) return {};
  return failure(error_kind::unavailable, "cluster_upgrading", "entities can be deleted once every node is upgraded");
}

entity_view view_of_state(const aggregate_type& type, std::uint64_t version, bytes state, bool deleted) {
  return {version, deleted ? schema::tombstone_of(type.contract(), state) : std::move(state), {}, deleted};
}

bytes reply_after_deletion(bytes_view reply, std::uint64_t version) {
  auto response = decode_reply(reply);
  if (!response) {
    response.error().message = "the command was rejected, and the entity has since been deleted";
    response.error().context.clear();
  } else if (response->version != version) {
    response->payloads.clear();
  }
  return encode_reply(response);
}

std::uint64_t stored_revision(const aggregate_type& type) {
  if (!type.contract().deletable()) return type.revision();
  auto text = std::to_string(type.revision());
  for (const auto& event : type.contract().events())
    if (event.deletes) text += " " + std::to_string(event.ordinal);
  return hash64(text);
}

}  // namespace bv::runtime
