#include "runtime/entities/entity.hpp"

#include "base/mutation.hpp"
#include "base/schema/contract.hpp"
#include "base/schema/message.hpp"
#include "base/schema/runtime/stored.hpp"
#include "base/schema/wire_layout.hpp"
#include "runtime/entities/deletion.hpp"
#include "runtime/entities/upcast.hpp"
#include "runtime/user_code.hpp"
#include "storage/batch.hpp"
#include "storage/expiry.hpp"

namespace bv::runtime {
namespace {

result<void> restore_snapshot(recovered_entity& into, const storage::snapshot& taken, stored::entity_snapshot snapshot,
                              const aggregate_type& type, const limits& bounds) {
  BV_ASSIGN(into.state, type.decode(snapshot.state));
  for (auto& entry : snapshot.commands)
    into.remembered.remember({.id = {entry.id_high, entry.id_low},
                              .body_hash = entry.body_hash,
                              .at = entry.at,
                              .index = taken.index,
                              .reply = std::move(entry.reply),
                              .from_client = entry.from_client},
                             bounds.remembered_per_entity_max, bounds.remember_for);
  into.version = taken.version;
  into.deleted = snapshot.deleted && !mutated("deletion-missing-from-snapshot");
  into.snapshot_size_bytes = taken.data.size();
  return {};
}

/// Whatever was found before it is in it as well. Its revision does not matter: the events before it may be gone.
result<void> take_state(recovered_entity& into, storage::log_index index, const storage::record_view& record,
                        const aggregate_type& type, const limits& bounds) {
  into.remembered = {};
  into.events_since_snapshot = 0;
  into.bytes_since_snapshot = 0;
  stored::entity_snapshot snapshot;
  BV_TRY(stored::decode(record.state, snapshot));
  return restore_snapshot(into, {record.version, index, bytes(record.state)}, std::move(snapshot), type, bounds);
}

/// The snapshot may hold a record's effect already. The version tells where there are events, else the command id.
bool known_already(const recovered_entity& found, const storage::record_view& record) {
  if (record.event_count > 0) return record.version <= found.version;
  if (record.version < found.version) return true;
  const auto* const same = found.remembered.find(record.command_id);
  return same && same->at >= record.at;
}

result<void> replay_record(recovered_entity& into, const entity_key& key, storage::log_index index,
                           const storage::record_view& record, const std::vector<storage::event_view>& events,
                           const aggregate_type& type, const limits& bounds) {
  auto version = record.version - events.size();
  for (const auto& event : events) {
    BV_TRY(replay_event(type, key, ++version, *into.state, event.payload));
    into.bytes_since_snapshot += event.payload.size();
    into.deleted = type.contract().deletes(event.ordinal);
  }
  into.version = record.version;
  into.events_since_snapshot += record.event_count;
  if (const auto known = into.remembered.oldest_first();
      mutated("one-dedupe-entry-a-batch") && !known.empty() && known.back().index == index)
    return {};
  if (record.command_id != hash128_value{}) {
    into.bytes_since_snapshot += remembered_size_bytes(record.reply);
    into.remembered.remember({.id = record.command_id,
                              .body_hash = record.body_hash,
                              .at = record.at,
                              .index = index,
                              .reply = bytes(record.reply),
                              .from_client = !record.principal.empty()},
                             bounds.remembered_per_entity_max, bounds.remember_for);
  }
  return {};
}

}  // namespace

std::string_view command_name(const schema::aggregate_contract& contract, bytes_view command) {
  std::size_t ordinal = 0;
  const auto read = schema::read_message(command, [&](capnp::MessageReader& message) {
    ordinal = schema::read_discriminant(message.getRoot<capnp::AnyStruct>().getDataSection(), contract.command_root());
  });
  const bool known = read && ordinal < contract.commands().size();
  return known ? std::string_view(contract.commands()[ordinal].name) : std::string_view();
}

std::string describe_command(const schema::aggregate_contract& contract, const entity_key& key, bytes_view command) {
  const auto name = command_name(contract, command);
  return (name.empty() ? std::string("a command") : "command " + std::string(name)) + " of " + key.text();
}

result<void> replay_event(const aggregate_type& type, const entity_key& key, std::uint64_t version, entity_state& state,
                          bytes_view payload) {
  const auto place = [&] { return key.text() + " version " + std::to_string(version); };
  bytes converted;
  if (std::uint16_t ordinal = 0; has_upcasters(type)) {
    converted = payload;
    if (auto upcast = upcast_event(type, ordinal, converted); !upcast) {
      upcast.error().message.insert(0, place() + ": ");
      return upcast;
    }
    payload = converted;
  }
  return run_user_code([&] { return "evolve of " + place(); },
                       [&]() -> result<void> {
                         const auto replayed = type.replay(state, payload);
                         if (replayed) return {};
                         return failure(error_kind::internal, "event_unreadable",
                                        "the current rules cannot apply a stored event: " + describe(replayed.error()),
                                        place());
                       });
}

entity_view view_of_entity(const entity& of) {
  return view_of_state(*of.type, of.version, of.type->encode(*of.state), of.deleted);
}

entity_view view_without_state(const entity& of) {
  return {.version = of.version, .state = {}, .deleted = of.deleted, .phase = of.type->phase(*of.state)};
}

bytes encode_snapshot(const entity& of) {
  stored::entity_snapshot snapshot;
  snapshot.state = view_of_entity(of).state;
  snapshot.revision = stored_revision(*of.type);
  snapshot.deleted = of.deleted;
  if (mutated("dedupe-missing-from-snapshot")) return stored::encode(snapshot);
  for (const auto& entry : of.remembered.oldest_first())
    if (entry.id != hash128_value{})
      snapshot.commands.push_back({entry.id.high, entry.id.low, entry.body_hash, entry.at,
                                   of.deleted ? reply_after_deletion(entry.reply, of.version) : entry.reply,
                                   entry.from_client});
  return stored::encode(snapshot);
}

result<recovered_entity> recover_entity(storage::store& store, storage::shard_id shard, const entity_key& key,
                                        const aggregate_type& type, const limits& bounds,
                                        const storage::batch_memory* memory) {
  recovered_entity found;
  BV_ASSIGN(auto row, storage::find_unexpired(*store.derived, shard, key));
  if (!row) {
    found.state = type.create();
    return found;
  }
  storage::log_index after;
  stored::entity_snapshot snapshot;
  if (row->newest_snapshot) BV_TRY(stored::decode(row->newest_snapshot->data, snapshot));
  if (snapshot.revision != stored_revision(type)) row->newest_snapshot.reset();
  if (row->newest_snapshot) {
    BV_TRY(restore_snapshot(found, *row->newest_snapshot, std::move(snapshot), type, bounds));
    // The batch of the snapshot may hold records that came after it: read that one again.
    after = storage::log_index{row->newest_snapshot->index.value - 1};
  } else {
    found.state = type.create();
  }
  found.last = row->last;
  found.wake_registered = row->wake;

  storage::record_view record;
  std::vector<storage::event_view> events;
  const auto replay_batch = [&](const storage::log_entry& entry) -> result<void> {
    ++found.batches_since_snapshot;
    BV_ASSIGN(auto reader, storage::batch_reader::open(entry.data));
    while (true) {
      BV_ASSIGN(const bool more, reader.next(record, events));
      if (!more) return {};
      if (record.entity != key.text()) continue;
      if (!record.state.empty() && (!row->newest_snapshot || entry.index > row->newest_snapshot->index)) {
        BV_TRY(take_state(found, entry.index, record, type, bounds));
        continue;
      }
      if (known_already(found, record)) continue;
      BV_TRY(replay_record(found, key, entry.index, record, events, type, bounds));
    }
  };
  BV_TRY(storage::visit_history(*store.log, shard, key, row->last, after, replay_batch, memory));
  return found;
}

}  // namespace bv::runtime
