// An entity is deleted once its last event has `$Bv.deletes` (docs/adr/0038-upcasting-and-deletion.md). It keeps its
// version and its command IDs, has no timer, and gets no further events. Readers and snapshots see only its tombstone.
#pragma once

#include <cstdint>
#include <span>

#include "runtime/entities/aggregate.hpp"
#include "runtime/gateway.hpp"

namespace bv::runtime {

/// The rejection `entity_deleted`.
error entity_deleted(const entity_key& key);

/// Whether the events of a decision may be stored. Errors: `handler_answer_invalid` if an event follows a deleting one;
/// `cluster_upgrading` if one deletes while a member of the cluster would not enforce it.
result<void> check_deletion(const aggregate_type& type, std::span<const encoded_event> events, const facts& known);

/// The view of an entity with that encoded state.
entity_view view_of_state(const aggregate_type& type, std::uint64_t version, bytes state, bool deleted);

/// A remembered reply of a deleted entity, without what may quote its content: event payloads and rejection messages.
/// The reply to the deleting command, which produced `version`, is unchanged.
bytes reply_after_deletion(bytes_view reply, std::uint64_t version);

/// The revision that snapshots and timers are stored with: the type's own, combined with which of its events delete.
std::uint64_t stored_revision(const aggregate_type& type);

}  // namespace bv::runtime
