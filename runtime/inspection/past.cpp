#include "runtime/inspection/past.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/runtime/stored.hpp"
#include "storage/batch.hpp"

namespace bv::runtime {
namespace {

/// Of the log so many batches are held at a time; of the rest only the entity's own events.
constexpr std::uint64_t batches_held_max = 512;
/// Refusals that are remembered have records and no events, so the events alone don't bound the way.
constexpr std::size_t batches_walked_max = 2 * past_events_max;

/// Follows an entity's records backwards, and keeps the events that are wanted until it meets a state to begin with.
class way_back {
 public:
  way_back(const entity_key& who, std::uint64_t from, std::uint64_t through)
      : who_(who), from_(from), through_(through) {}

  /// The way ends at this state at the latest, unless it lacks the required revision.
  result<void> begin_with(std::uint64_t version, bytes_view snapshot, std::optional<std::uint64_t> revision = {}) {
    stored::entity_snapshot whole;
    BV_TRY(stored::decode(snapshot, whole));
    if (revision && whole.revision != *revision) return {};
    past_.version = version;
    past_.state = std::move(whole.state);
    return {};
  }

  result<entity_past> walk(storage::journal& log, storage::shard_id shard, storage::log_index at) && {
    for (std::size_t batches = 0; !arrived();) {
      if (at.value == 0) return dropped();
      const storage::log_index after{at.value - std::min(at.value, batches_held_max)};
      const auto history = storage::read_history(log, shard, who_, at, after);
      if (!history) return history.error().code == "catching_up" ? dropped() : failure(history.error());
      for (auto entry = history->batches.rbegin(); entry != history->batches.rend() && !arrived(); ++entry) {
        BV_ASSIGN(at, take(entry->data));
      }
      batches += history->batches.size();
      if (batches > batches_walked_max || past_.events.size() > past_events_max || size_bytes_ > past_size_bytes_max)
        return failure(error_kind::too_large, "history_too_long",
                       "that version is too far from the nearest snapshot: at most " + std::to_string(past_events_max) +
                           " events are replayed");
    }
    std::ranges::reverse(past_.events);
    return std::move(past_);
  }

 private:
  [[nodiscard]] bool arrived() const { return past_.version + past_.events.size() == through_; }

  [[nodiscard]] tl::unexpected<error> dropped() const {
    return failure(error_kind::not_found, "offset_dropped",
                   "retention has dropped events that version " + std::to_string(through_) + " is computed from",
                   std::string(who_.type_and_id()));
  }

  /// Gives the batch that holds the entity's record before those of this one.
  result<storage::log_index> take(bytes_view batch) {
    BV_ASSIGN(auto reader, storage::batch_reader::open(batch));
    std::optional<storage::log_index> previous;
    std::vector<bytes_view> wanted;
    storage::record_view record;
    std::vector<storage::event_view> events;
    while (true) {
      BV_ASSIGN(const bool more, reader.next(record, events));
      if (!more) break;
      if (record.entity != who_.text()) continue;
      if (!previous) previous = record.previous;
      if (!record.state.empty() && record.version <= from_ && record.version > past_.version)
        BV_TRY(begin_with(record.version, record.state));
      auto version = record.version - events.size();
      for (const auto& event : events)
        if (++version > past_.version && version <= through_) wanted.push_back(event.payload);
    }
    for (auto payload = wanted.rbegin(); payload != wanted.rend(); ++payload)
      size_bytes_ += past_.events.emplace_back(*payload).size();
    return previous.value_or(storage::log_index{});
  }

  const entity_key& who_;
  const std::uint64_t from_, through_;
  entity_past past_;  ///< its events newest first
  std::size_t size_bytes_ = 0;
};

}  // namespace

result<entity_past> read_past(storage::store& store, storage::shard_id shard, const entity_key& who,
                              std::uint64_t revision, std::uint64_t from, std::uint64_t through) {
  BV_ASSIGN(const auto row, store.derived->find(shard, who));
  if (!row || row->version < through || row->version == 0)
    return failure(error_kind::not_found, "version_unknown",
                   std::string(who.type_and_id()) + " has " + std::to_string(row ? row->version : 0) + " events",
                   "version");
  way_back way(who, from, through);
  if (const auto& newest = row->newest_snapshot; newest && newest->version <= from)
    BV_TRY(way.begin_with(newest->version, newest->data, revision));
  BV_ASSIGN(const auto waypoint, store.derived->waypoint_at(shard, who, through));
  return std::move(way).walk(*store.log, shard, waypoint.value > 0 ? waypoint : row->last);
}

}  // namespace bv::runtime
