// Every step changes the cursors first, then the log, and the cell last. The cell therefore says whether it is done.
#include "runtime/mirror/log_roles.hpp"

#include <algorithm>
#include <vector>

#include "runtime/integrity/log_integrity.hpp"
#include "runtime/mirror/durable_cell.hpp"
#include "runtime/order/stored_stamps.hpp"
#include "runtime/replication/log_start.hpp"
#include "storage/backup/cursors.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/derived_store.hpp"
#include "storage/holdings/held_shards.hpp"
#include "storage/holdings/restored_part.hpp"
#include "storage/log_rules.hpp"

namespace bv::runtime {
namespace {

result<void> check_shard_count(const role_log& log, const log_cut& cut) {
  if (cut.last.size() == log.shards) return {};
  return failure(
      error_kind::conflict, "shards_changed",
      "the cut has " + std::to_string(cut.last.size()) + " shards, but this node has " + std::to_string(log.shards));
}

/// How many shards have a batch or a stored term of the promotion's epoch or a later one.
std::size_t shards_in_epoch(const role_log& log, const log_promotion& promotion) {
  std::size_t count = 0;
  for (storage::shard_id shard{0}; shard.value < log.shards; ++shard.value)
    if (storage::epoch_of(storage::stored_term(log.journal, shard)) >= storage::epoch_of(promotion.term)) ++count;
  return count;
}

log_cut whole_log(const role_log& log) {
  log_cut cut{.time = {}, .last = {}, .causal = false};
  cut.last.reserve(log.shards);
  for (storage::shard_id shard{0}; shard.value < log.shards; ++shard.value) {
    cut.last.push_back(log.journal.bounds(shard).last);
    cut.time = std::max(cut.time, newest_stamp(log.journal, shard));
    cut.causal = cut.causal || cut.last.back().value > 0;
  }
  return cut;
}

/// What a former primary keeps. A replica that was behind may end with batches that were never committed, so it keeps
/// only those that it knows to be. That is not a causal cut, and is not served until the mirror has caught up.
result<log_cut> common_prefix(const role_log& log, const mirror_cut& promoted) {
  auto kept = promoted.cut;
  for (storage::shard_id shard{0}; shard.value < log.shards; ++shard.value) {
    auto& last = kept.last[shard.value];
    const auto end = log.journal.bounds(shard).last;
    if (last <= end) {
      BV_ASSIGN(const auto position, read_position(log.journal, shard, last));
      if (promoted.terms.size() != log.shards || position.term == promoted.terms[shard.value]) continue;
    }
    BV_ASSIGN(const auto committed, log.journal.read_cursor(replication::committed_cursor, shard));
    last = std::min({last, end, storage::log_index{committed.value}});
    kept.causal = false;
    kept.time = {};
  }
  return kept;
}

result<std::vector<storage::restored_shard>> ends_at(const role_log& log, const log_cut& cut) {
  std::vector<storage::restored_shard> ends(log.shards);
  for (storage::shard_id shard{0}; shard.value < log.shards; ++shard.value) {
    const auto last = std::min(cut.last[shard.value], log.journal.bounds(shard).last);
    if (last.value == 0) continue;
    BV_ASSIGN(const auto page, log.journal.read(shard, last, 1));
    if (page.empty()) return storage::missing_batch(shard, last);
    BV_ASSIGN(const auto batch, storage::batch_reader::open(page.front().data));
    ends[shard.value] = {last, storage::event_offset{batch.next_offset().value - 1}, batch.term()};
  }
  return ends;
}

result<void> make_cursors_durable(const role_log& log) {
  return log.journal.sync_cursor_page({}, 0).map([](const auto&) {});
}

/// As a restore does, so that no cursor stays ahead of the log that is `kept`, or of the effects in it.
result<void> set_cursors_back(const role_log& log, const log_cut& kept, const mirror_cut& promoted) {
  const auto dropped_from = promoted.cut.time + duration{1};
  BV_ASSIGN(const auto ends, ends_at(log, kept));
  BV_ASSIGN(auto cursors, log.journal.sync_cursors(
                              [&](std::string_view name) { return storage::affects_restore(name, dropped_from); }));
  for (const auto& [name, shard, offset] : storage::restored_cursors(std::move(cursors), ends, dropped_from))
    log.journal.write_cursor(name, shard, offset);
  for (const auto& [name, shard, offset] : promoted.cursors) log.journal.write_cursor(name, shard, offset);
  return make_cursors_durable(log);
}

result<void> truncate_to(const role_log& log, const log_cut& cut) {
  for (storage::shard_id shard{0}; shard.value < log.shards; ++shard.value)
    BV_TRY(log.journal.truncate_suffix(shard, cut.last[shard.value].next()));
  return {};
}

result<void> write_terms(const role_log& log, storage::term_number term) {
  for (storage::shard_id shard{0}; shard.value < log.shards; ++shard.value) {
    BV_ASSIGN(const auto state, log.journal.read_hard_state(shard));
    if (state.term != term) BV_TRY(log.journal.write_hard_state(shard, {term, 0}));
  }
  return {};
}

/// Whether the mirror has applied batches after the promotion's cut that the new primary did not write.
result<bool> applied_lost_batches(const role_log& log, const log_cut& applied, const log_promotion& promotion) {
  BV_TRY(check_shard_count(log, applied));
  for (storage::shard_id shard{0}; shard.value < log.shards; ++shard.value) {
    const auto next = promotion.at.cut.last[shard.value].next();
    if (next > std::min(applied.last[shard.value], log.journal.bounds(shard).last)) continue;
    BV_ASSIGN(const auto position, read_position(log.journal, shard, next));
    if (storage::epoch_of(position.term) < storage::epoch_of(promotion.term)) return true;
  }
  return false;
}

/// Whether the derived data of a former primary may depend on the batches after `last`.
result<bool> derived_depends_on_tail(const role_log& log, storage::shard_id shard, storage::log_index last) {
  const auto end = log.journal.bounds(shard).last;
  if (end <= last) return false;
  if (log.derived == nullptr || log.derived->through(shard) > last) return true;
  // Read models and snapshots can be ahead of that mark.
  for (auto index = last.next(); index <= end; index = index.next()) {
    BV_ASSIGN(const auto position, read_position(log.journal, shard, index));
    if (position.stamp != timestamp{}) return true;
  }
  return false;
}

}  // namespace

result<std::vector<storage::shard_id>> missing_shards(storage::journal& journal, std::uint16_t shard_count) {
  std::vector<storage::shard_id> missing;
  for (storage::shard_id shard{0}; shard.value < shard_count; ++shard.value) {
    BV_ASSIGN(const bool is_held, storage::holds_shard(journal, shard));
    if (!is_held) missing.push_back(shard);
  }
  return missing;
}

result<bool> needs_rebuild(const role_log& log, const log_promotion& promotion) {
  BV_TRY(check_shard_count(log, promotion.at.cut));
  BV_ASSIGN(const auto stored, read_stored_cut(log.cell));
  if (stored) return applied_lost_batches(log, stored->cut, promotion);
  if (shards_in_epoch(log, promotion) > 0) return false;
  // The read models are ahead of the logs that the node has yet to copy.
  BV_ASSIGN(const auto missing, missing_shards(log.journal, log.shards));
  if (!missing.empty()) return true;
  BV_ASSIGN(const auto kept, common_prefix(log, promotion.at));
  for (storage::shard_id shard{0}; shard.value < log.shards; ++shard.value) {
    BV_ASSIGN(const bool depends, derived_depends_on_tail(log, shard, kept.last[shard.value]));
    if (depends) return true;
  }
  return false;
}

result<void> prepare_as_mirror(const role_log& log, const std::optional<log_promotion>& rejoins) {
  BV_ASSIGN(const auto stored, read_stored_cut(log.cell));
  if (stored) {
    BV_TRY(check_shard_count(log, stored->cut));
    return truncate_to(log, stored->cut);
  }
  BV_TRY(check_not_quarantined(log.journal, log.shards));
  BV_TRY(storage::check_not_a_part(log.journal));
  BV_ASSIGN(const auto missing, missing_shards(log.journal, log.shards));
  mirror_cut first{whole_log(log)};
  if (rejoins && shards_in_epoch(log, *rejoins) == 0) {
    BV_TRY(check_shard_count(log, rejoins->at.cut));
    BV_ASSIGN(first.cut, common_prefix(log, rejoins->at));
    first.cursors = rejoins->at.cursors;
    for (const auto shard : missing) storage::note_shard_held(log.journal, shard, rejoins->at.cut.time);
    BV_TRY(set_cursors_back(log, first.cut, rejoins->at));
    BV_TRY(truncate_to(log, first.cut));
  } else if (!missing.empty()) {
    return failure(error_kind::conflict, "region_mismatch",
                   "this data directory has only some shards, but a follower needs all; start the node with an empty "
                   "or restored data directory",
                   "[node] data_dir");
  }
  BV_TRY(write_terms(log, {}));
  return log.cell.write(encode_cut(first));
}

result<void> prepare_as_primary(const role_log& log, const log_promotion& promotion) {
  const auto& cut = promotion.at.cut;
  BV_TRY(check_shard_count(log, cut));
  BV_ASSIGN(const auto stored, read_stored_cut(log.cell));
  if (!stored && shards_in_epoch(log, promotion) == log.shards) return {};
  BV_TRY(set_cursors_back(log, cut, promotion.at));
  BV_TRY(truncate_to(log, cut));
  for (storage::shard_id shard{0}; shard.value < log.shards; ++shard.value)
    replication::note_common_history(log.journal, shard, {cut.last[shard.value], promotion.term});
  note_stamp_floor(log.journal, cut.time);
  BV_TRY(make_cursors_durable(log));
  BV_TRY(write_terms(log, promotion.term));
  return log.cell.write({});
}

}  // namespace bv::runtime
