#include "storage/backup/causes.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "base/trace_context.hpp"
#include "storage/backup/moments.hpp"
#include "storage/log_rules.hpp"

namespace bv::storage {
namespace {

/// How many of a shard's missing batches are searched for causes.
constexpr std::uint64_t missing_batches_max = 1'000;

/// Calls `visit(batch, record, events)` for the records of batches `first` to `last` while it returns true.
template <class Visit>
result<void> visit_log_records(log_db& log, shard_id shard, log_index first, log_index last, const Visit& visit) {
  record_view record;
  std::vector<event_view> events;
  while (first <= last) {
    BV_ASSIGN(const auto page, log.read(shard, first, log_page_size_bytes));
    if (page.empty()) return missing_batch(shard, first);
    for (const auto& entry : page) {
      if (entry.index > last) break;
      BV_ASSIGN(auto batch, batch_reader::open(entry.data));
      for (std::uint32_t i = 0; i < batch.record_count(); ++i) {
        BV_TRY(batch.next(record, events));
        if (record.dropped) continue;
        BV_ASSIGN(const bool more, visit(batch, record, events));
        if (!more) return {};
      }
    }
    first = page.back().index.next();
  }
  return {};
}

class orphan_search {
 public:
  orphan_search(log_db& log, const std::vector<restored_shard>& ends, const restore_options& options)
      : log_(log), ends_(ends), options_(options) {}

  result<std::vector<orphaned_effect>> run() {
    for (std::uint16_t i = 0; i < log_.shards(); ++i) BV_TRY(collect_missing(shard_id{i}));
    for (std::uint16_t i = 0; i < log_.shards(); ++i) BV_TRY(search(shard_id{i}));
    return std::move(orphans_);
  }

 private:
  struct missing_record {
    timestamp written_at;
    std::string entity;
  };

  result<void> collect_missing(shard_id shard) {
    const auto end = ends_[shard.value].last;
    const auto last = std::min(log_.bounds(shard).last, log_index{end.value + missing_batches_max});
    const auto collect = [&](const batch_reader& batch, const record_view& record, const auto&) -> result<bool> {
      if (record.trace.empty() || record.event_count == 0) return true;
      const auto [entry, is_new] = missing_.try_emplace(std::string(request_prefix_of(record.trace)));
      if (is_new || batch.written_at() < entry->second.written_at)
        entry->second = {batch.written_at(), std::string(record.entity)};
      return true;
    };
    return visit_log_records(log_, shard, end.next(), last, collect);
  }

  result<void> search(shard_id shard) {
    const auto check = [&](const batch_reader& batch, const record_view& record, const auto& events) -> result<bool> {
      if (options_.task.stop.stop_requested())
        return failure(error_kind::unavailable, "cancelled", "the check was cancelled");
      BV_ASSIGN(const auto cause, missing_cause(batch, record, events));
      if (!cause.empty()) orphans_.push_back({shard, batch.index(), std::string(record.entity) + cause});
      return cause.empty();
    };
    return visit_log_records(log_, shard, log_.bounds(shard).first, ends_[shard.value].last, check);
  }

  /// Empty if no cause is known to be missing.
  result<std::string> missing_cause(const batch_reader& batch, const record_view& record,
                                    const std::vector<event_view>& events) const {
    if (const auto earlier = missing_.find(request_prefix_of(record.trace));
        earlier != missing_.end() && record.principal.empty() &&
        earlier->second.written_at < std::min(record.at, batch.written_at()))
      return " continues a request whose earlier change of " + earlier->second.entity + " is missing";
    if (!options_.cause_of) return std::string();
    for (const auto& event : events) {
      BV_ASSIGN(const auto cause, options_.cause_of(record.entity, event.payload));
      if (!cause || cause->shard.value >= ends_.size()) continue;
      if (const auto end = ends_[cause->shard.value].last_offset; cause->offset > end)
        return " has received offset " + std::to_string(cause->offset.value) + " of shard " +
               std::to_string(cause->shard.value) + ", which ends at offset " + std::to_string(end.value);
    }
    return std::string();
  }

  log_db& log_;
  const std::vector<restored_shard>& ends_;
  const restore_options& options_;
  std::map<std::string, missing_record, std::less<>> missing_;  ///< the earliest of each request
  std::vector<orphaned_effect> orphans_;
};

}  // namespace

result<std::vector<orphaned_effect>> find_orphans(log_db& log, const std::vector<restored_shard>& ends,
                                                  const restore_options& options) {
  return orphan_search(log, ends, options).run();
}

/// Every round but the last removes a batch. Cutting by time also removes the effects that leave no evidence.
result<std::vector<restored_shard>> latest_consistent_cut(log_db& log, std::vector<restored_shard> ends,
                                                          const restore_options& options) {
  while (true) {
    BV_ASSIGN(const auto time, first_beyond(log, ends));
    if (time) BV_TRY(cut_before(log, ends, *time));
    BV_ASSIGN(const auto orphans, find_orphans(log, ends, options));
    if (orphans.empty()) return ends;
    for (const auto& orphan : orphans) {
      BV_ASSIGN(ends[orphan.shard.value], ending_at(log, orphan.shard, log_index{orphan.index.value - 1}));
    }
  }
}

}  // namespace bv::storage
