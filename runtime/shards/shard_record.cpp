// The part of the shard that writes: what was decided becomes a record of the log, now and then with a snapshot.
#include <algorithm>
#include <utility>
#include <vector>

#include "base/schema/contract.hpp"
#include "runtime/shards/shard.hpp"

namespace bv::runtime {
namespace {

/// A process that waits gets its snapshot as early as an entity that is passivated, because a crash may come first.
bool has_enough_events(const entity& who, const limits& bounds) {
  if (who.events_since_snapshot >= who.type->contract().snapshot_every()) return true;
  return who.events_since_snapshot >= bounds.events_before_passivation_snapshot && who.type->in_progress(*who.state) &&
         !who.type->active(*who.state);
}

/// The records since the last one have to weigh as much as that did, so that a large state is not written over and over;
/// an eighth of it if they lie in many batches, for a recovery pays for each batch, however little it has to say.
bool snapshot_is_due(const entity& who, const limits& bounds) {
  const std::uint64_t weight = who.batches_since_snapshot >= bounds.batches_before_early_snapshot ? 8 : 1;
  return has_enough_events(who, bounds) && who.bytes_since_snapshot * weight >= who.snapshot_size_bytes;
}

}  // namespace

void shard::record(entity& who, const admitted_command& command, hash128_value id, std::uint64_t body_hash,
                   const std::vector<encoded_event>& events, const result<receipt>& answer) {
  if (revisions_.unsaved()) save_revisions();
  const auto& request = command.request;
  const auto now = around_.time.now();
  auto stored_reply = id == hash128_value{} ? bytes{} : encode_reply(answer);
  event_views_.clear();
  std::size_t events_size_bytes = 0;
  for (const auto& event : events) {
    event_views_.push_back({event.ordinal, event.payload});
    around_.measured.events_by_type.add(*who.type, event.ordinal);
    events_size_bytes += event.payload.size();
  }
  who.bytes_since_snapshot += events_size_bytes;
  if (!events.empty()) who.state_size.on_record(events_size_bytes);
  who.version += events.size();
  if (!events.empty()) who.deleted = who.type->contract().deletes(events.back().ordinal);
  who.events_since_snapshot += static_cast<std::uint32_t>(events.size());
  const auto wake = wake_to_register(who, now);

  const storage::record_view entry{.entity = who.key.text(),
                                   .version = who.version,
                                   .previous = {},
                                   .at = now,
                                   .wake_before = who.wake_registered,
                                   .wake_after = wake,
                                   .command_id = id,
                                   .body_hash = body_hash,
                                   .reply = stored_reply,
                                   .principal = request.from.principal,
                                   .trace = request.from.effective_trace(),
                                   .correlation = request.from.effective_correlation(),
                                   .event_count = 0};
  const auto index = pipeline_.add(who, entry, event_views_);
  who.wake_registered = wake;
  if (id != hash128_value{}) {
    who.bytes_since_snapshot += remembered_size_bytes(stored_reply);
    who.remembered.remember({.id = id,
                             .body_hash = body_hash,
                             .at = now,
                             .index = index,
                             .reply = std::move(stored_reply),
                             .from_client = !request.from.principal.empty()},
                            around_.bounds.remembered_per_entity_max, around_.bounds.remember_for);
    who.chains.extend(request.link);
  }

  if (snapshot_is_due(who, around_.bounds) || who.snapshot_missed || who.deleted) take_snapshot(who, now);
  update_size(who);
  if (request.from.source == origin::saga && !command.own_tenure) saga_awaits_seal_ = true;
  if (around_.own != nullptr && who.type->continues_at_append()) tell_sagas_soon();
  seal_when_idle();
}

storage::record_view shard::bare_record(const entity& who) const {
  storage::record_view entry;
  entry.entity = who.key.text();
  entry.version = who.version;
  entry.at = around_.time.now();
  entry.wake_before = entry.wake_after = who.wake_registered;
  return entry;
}

void shard::take_snapshot(entity& who, timestamp now) {
  auto snapshot = encode_snapshot(who);
  who.events_since_snapshot = 0;
  who.batches_since_snapshot = 0;
  who.bytes_since_snapshot = 0;
  who.snapshot_size_bytes = snapshot.size();
  who.snapshot_at = now;
  who.snapshot_missed = false;
  pipeline_.attach_snapshot(who, std::move(snapshot));
  around_.measured.snapshots_taken.add();
}

void shard::renew_snapshots(duration of_the_last) {
  const auto since = around_.time.now() - of_the_last;
  // Whoever was not used since has recorded nothing.
  for (auto at = live_.by_use().rbegin(); at != live_.by_use().rend() && (*at)->used_at >= since; ++at)
    (*at)->snapshot_missed = (*at)->snapshot_missed || (*at)->snapshot_at >= since;
}

/// A later wish keeps the earlier registration: it costs one needless wake-up then instead of two
/// timer writes at every command (a cart's expiry moves with each item).
timestamp shard::wake_to_register(entity& who, timestamp now) {
  if (who.type->active(*who.state)) return timestamp{1};  // due at once after every restart
  constexpr timestamp at_once{2};
  const auto wish = wanted_wake(who).value_or(at_once);  // check_wake() reports the failure and tries again
  if (wish == timestamp{}) return {};
  const auto registered = who.wake_registered;
  return registered > now && registered <= wish ? registered : std::max(wish, at_once);
}

}  // namespace bv::runtime
