#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <optional>

#include "base/entity_key.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/entities/command_chains.hpp"
#include "runtime/entities/companion.hpp"
#include "runtime/entities/remembered.hpp"
#include "runtime/entities/size_estimate.hpp"
#include "runtime/entities/timer_brake.hpp"
#include "runtime/limits.hpp"
#include "storage/store.hpp"

namespace bv::runtime {

/// One live aggregate: its state, and what the runtime knows about it. Belongs to its shard's actor.
struct entity {
  entity_key key;
  const aggregate_type* type = nullptr;
  std::uint64_t type_tag = 0;  ///< see event_kinds
  std::unique_ptr<entity_state> state;
  remembered_commands remembered;
  command_chains chains;

  bool deleted = false;           ///< see deletion.hpp; `state` must then not be shown or stored
  std::uint64_t version = 0;      ///< events so far, uncommitted ones included
  storage::log_index last;        ///< batch of the newest record, committed or not
  timestamp wake_registered;      ///< what the journal says; may be earlier than what the state wants
  std::uint32_t uncommitted = 0;  ///< records that are not committed yet
  std::uint32_t events_since_snapshot = 0;
  std::uint64_t bytes_since_snapshot = 0;
  std::uint64_t snapshot_size_bytes = 0;
  timestamp snapshot_at;         ///< when the last one was taken here
  bool snapshot_missed = false;  ///< by another node that may lead next: another is due with the next record
  std::uint32_t batches_since_snapshot = 0;  ///< with records of it: each is a read when it is recovered

  std::optional<timestamp> wake_wanted;  ///< cached wake_at() of the state
  storage::log_index wake_waits_for;     ///< the batch that a due timer waits for; 0 none
  bool waking = false;                   ///< a timer command has not been answered yet
  timer_brake brake;

  size_estimate state_size;
  std::size_t size_bytes = 0;  ///< of the whole entity, as live_entities counts it
  timestamp used_at;
  std::list<entity*>::iterator by_use;  ///< place in the shard's list, longest unused first

  std::size_t touch_slot = 0;     ///< place in the open batch's list of touched entities …
  storage::log_index touched_in;  ///< … if that is the open batch

  /// Both null for plain aggregates. The companion is declared last: it is destroyed first.
  std::unique_ptr<companion_services> services;
  std::unique_ptr<companion> acting;
};

/// What is remembered between two lives of an entity.
bytes encode_snapshot(const entity& of);

/// What readers see of an entity.
entity_view view_of_entity(const entity& of);
/// The same for view_request::without_state.
entity_view view_without_state(const entity& of);

/// "addItem"; empty if `command` is malformed. It lives as long as the contract.
std::string_view command_name(const schema::aggregate_contract& contract, bytes_view command);
/// "command addItem of default/cart/ada", for logs and errors. `command` may be malformed.
std::string describe_command(const schema::aggregate_contract& contract, const entity_key& key, bytes_view command);

/// Removes the text of an exception from an error of run_user_code() before a client sees it.
inline void hide_exception_text(error& why) {
  if (why.code == "handler_failed") why.context.clear();
}

/// Evolves `state` by a stored event, which has the number `version`. A replaced event is converted first. Errors:
/// `event_unreadable`, `upcast_failed`; `handler_failed` if the rules throw.
result<void> replay_event(const aggregate_type& type, const entity_key& key, std::uint64_t version, entity_state& state,
                          bytes_view payload);

/// A recovered entity, before it has a place in a shard.
struct recovered_entity {
  std::unique_ptr<entity_state> state;
  remembered_commands remembered;
  std::uint64_t version = 0;
  storage::log_index last;
  timestamp wake_registered;
  std::uint32_t events_since_snapshot = 0, batches_since_snapshot = 0;
  std::uint64_t bytes_since_snapshot = 0;
  std::uint64_t snapshot_size_bytes = 0;
  bool deleted = false;
};

/// Reads the newest snapshot, unless other rules produced it, and replays the journal after it.
/// An entity without records comes
/// back in its initial state with version 0. Touches the disk. Errors: `journal_corrupt`,
/// `event_unreadable` (the contract can't decode what an older one wrote), and those of the
/// store. `memory`: what of the log need not be read from the disk; may be null.
result<recovered_entity> recover_entity(storage::store& store, storage::shard_id shard, const entity_key& key,
                                        const aggregate_type& type, const limits& bounds,
                                        const storage::batch_memory* memory = nullptr);

}  // namespace bv::runtime
