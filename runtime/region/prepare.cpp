// The offline half of a role change. Each step can be repeated, and stores the next one when it is complete.
#include <utility>

#include "base/assert.hpp"
#include "runtime/mirror/durable_cell.hpp"
#include "runtime/region/control/lost_export.hpp"
#include "runtime/region/control/record.hpp"
#include "runtime/region/site.hpp"
#include "storage/backup/dropped_records.hpp"
#include "storage/log_rules.hpp"

namespace bv::runtime::region {
namespace {

/// Whether retention has dropped records before the cut, and the states that replace them are after it.
result<bool> cut_lacks_states(const role_log& log, const log_cut& cut) {
  storage::dropped_records dropped;
  std::vector<storage::restored_shard> kept(log.shards);
  for (storage::shard_id shard{0}; shard.value < log.shards; shard = shard.next()) {
    const auto last = kept[shard.value].last = std::min(cut.last[shard.value], log.journal.bounds(shard).last);
    for (auto next = log.journal.bounds(shard).first; next <= last;) {
      BV_ASSIGN(const auto page, log.journal.read(shard, next, storage::log_page_size_bytes));
      if (page.empty()) return storage::missing_batch(shard, next);
      for (const auto& entry : page) {
        BV_ASSIGN(const auto batch, storage::batch_reader::open(entry.data));
        dropped.see(shard, batch);
      }
      next = page.back().index.next();
    }
  }
  return !dropped.check(kept);
}

class preparation {
 public:
  preparation(const site_options& options, site_folder& folder, const note_handler& notes, stored state)
      : options_(options), folder_(folder), notes_(notes), state_(std::move(state)) {}

  result<stored> run(const std::vector<std::shared_ptr<const aggregate_type>>& aggregates, timestamp now) && {
    if (state_.step == step::export_lost) BV_TRY(export_lost(aggregates, now));
    if (state_.step == step::follow) BV_TRY(follow());
    if (state_.step == step::promote) BV_TRY(promote());
    if (state_.step == step::reseed) BV_TRY(reseed());
    if (state_.role == role::follower) {
      BV_ASSIGN(const auto log, open_log());
      BV_TRY(prepare_as_mirror(log));
      // Stream cursors need the epoch before its first batch arrives, and the node takes it from the first shard's term.
      if (state_.epoch != 0) BV_TRY(log.journal.write_hard_state({}, {first_term({.epoch = state_.epoch}), 0}));
    } else {
      BV_TRY(folder_.remove_local());
    }
    BV_TRY(close_log());
    return std::move(state_);
  }

 private:
  result<void> export_lost(const std::vector<std::shared_ptr<const aggregate_type>>& aggregates, timestamp now) {
    BV_ASSIGN(const auto kept, kept_history(state_));
    BV_ASSIGN(const auto log, open_log());
    BV_ASSIGN(auto shared, shared_part_of(kept.at.cut));
    lost_export lost(log.journal, std::move(shared), aggregates);
    BV_ASSIGN(auto first, lost.next());
    std::string file;
    if (!first.empty()) {
      const auto next = [&]() -> result<bytes> { return first.empty() ? lost.next() : std::exchange(first, {}); };
      BV_ASSIGN(file, folder_.write_export("lost-" + std::to_string(record_epoch(state_)) + ".jsonl", next));
    }
    // A replica that was behind may have records that were never committed. Its siblings merge the others.
    if (state_.caught_up) BV_TRY(add_to_backlog(folder_.cell(backlog_cell), lost.take_backlog()));
    auto& report = state_.last_rejoin = lost.counts();
    report.epoch = record_epoch(state_);
    report.at_ns = now.ns;
    report.cut_ns = kept.at.cut.time.ns;
    report.file = file;
    report.complete = state_.caught_up;
    BV_ASSIGN(const auto missing, missing_shards(log.journal, log.shards));
    for (const auto shard : missing) report.missing_shards.push_back(shard.value);
    if (!missing.empty()) notes_({note_level::warning, missing_shards_notice(missing.size())});
    if (!file.empty())
      notes_({note_level::warning, std::to_string(report.lost_commands) + " commands after " +
                                       to_rfc3339(kept.at.cut.time) + " are lost, and were exported to " + file});
    for (auto& notice : lost.revocation_notices()) notes_({note_level::warning, std::move(notice)});
    return advance(step::follow);
  }

  /// A replica that was behind may have later batches within the cut that were never committed.
  result<log_cut> shared_part_of(const log_cut& kept) {
    if (!state_.caught_up) return kept;
    BV_ASSIGN(const auto log, open_log());
    return shared_history(log.journal, kept);
  }

  result<void> follow() {
    if (state_.role == role::follower) {
      BV_TRY(save_outbox({}, true));
    } else {
      BV_ASSIGN(const auto kept, kept_history(state_));
      BV_ASSIGN(const auto shared, shared_part_of(kept.at.cut));
      if (shared.last != kept.at.cut.last) BV_TRY(set_log_aside(record_epoch(state_)));
      BV_ASSIGN(const auto log, open_log_for(kept));
      BV_TRY(prepare_as_mirror(log, kept));
    }
    BV_TRY(folder_.remove_local());
    state_.role = role::follower;
    state_.caught_up = false;
    state_.seat = std::exchange(state_.next_seat, {});
    if (promoted_here(state_)) return advance(step::promote);
    state_.epoch = record_epoch(state_);
    return advance(step::none);
  }

  result<void> promote() {
    const auto last = state_.record.back();
    BV_ASSIGN(const auto kept, kept_history(state_));
    BV_TRY(save_outbox(kept.at.cut.time, !last.charter.founders.empty()));
    if (promotions_pending(state_) > 1) {
      // It has missed an earlier promotion, so its batches before this cut may be of a history that was replaced.
      BV_ASSIGN(const auto log, open_log());
      BV_ASSIGN(const bool differs, needs_rebuild(log, kept));
      if (differs) BV_TRY(set_log_aside(last.epoch));
    }
    BV_ASSIGN(auto cut, decode_cut(last.encoded_cut));
    const log_promotion promoted{std::move(cut), first_term(last)};
    BV_ASSIGN(const auto log, open_log_for(promoted));
    BV_TRY(prepare_as_primary(log, promoted));
    state_.role = role::primary;
    state_.epoch = last.epoch;
    state_.seat = last.charter;
    return advance(step::none);
  }

  result<void> reseed() {
    BV_TRY(set_log_aside(state_.rejoin.id));
    return advance(step::none);
  }

  result<void> advance(step next) {
    state_.step = next;
    return write_state(folder_.cell(state_cell), state_);
  }

  result<void> save_outbox(timestamp cut, bool replicated) {
    BV_ASSIGN(auto local, folder_.open_local(replicated));
    BV_ASSIGN(auto records, read_outbox(*local.log, cut));
    BV_TRY(local.close());
    return add_to_backlog(folder_.cell(backlog_cell), std::move(records));
  }

  result<void> set_log_aside(std::uint64_t number) {
    const auto name = "log-" + std::to_string(number);
    BV_TRY(close_log());
    BV_TRY(folder_.set_log_aside(name));
    notes_({note_level::warning, "the log was moved to region/" + name + "; remove it when it is no longer needed"});
    return folder_.cell(cut_cell).write({});
  }

  result<role_log> open_log() {
    if (!store_.log) {
      BV_ASSIGN(store_, folder_.open_main());
    }
    return role_log{*store_.log, folder_.cell(cut_cell), options_.shards, store_.derived.get()};
  }

  /// Without the derived data, if that has effects of batches after the cut. Empty if the log cannot end at the cut.
  result<role_log> open_log_for(const log_promotion& promoted) {
    BV_ASSIGN(const auto log, open_log());
    BV_ASSIGN(const bool rebuilds, needs_rebuild(log, promoted));
    if (!rebuilds) return log;
    BV_ASSIGN(const bool incomplete, cut_lacks_states(log, promoted.at.cut));
    if (incomplete) {
      notes_(
          {note_level::warning, "retention has dropped events that the promotion keeps, so the log is copied again"});
      BV_TRY(set_log_aside(record_epoch(state_)));
      return open_log();
    }
    notes_({note_level::info, "the derived data is ahead of the promotion's cut, and is rebuilt"});
    BV_TRY(close_log());
    BV_TRY(folder_.remove_derived());
    return open_log();
  }

  result<void> close_log() {
    if (store_.log) BV_TRY(store_.close());
    store_ = {};
    return {};
  }

  const site_options& options_;
  site_folder& folder_;
  const note_handler& notes_;
  stored state_;
  storage::store store_;
};

bool has_same_names(const site_options& options, const stored& known) {
  return known.deployment == options.deployment && known.region == options.region;
}

result<void> check_site_names(const site_options& options, const std::optional<stored>& known) {
  if (!known || has_same_names(options, *known)) return {};
  // Until the first operation, nothing refers to the names, so a mistake in them can be corrected.
  if (known->record.empty() && known->handover.id == 0 && known->role == options.starts_as) return {};
  return failure(error_kind::conflict, "region_mismatch",
                 "this data directory belongs to region '" + known->region + "' of deployment '" + known->deployment +
                     "', but the config names region '" + options.region + "' of '" + options.deployment + "'",
                 "[region]");
}

result<stored> check_or_create_state(const site_options& options, durable_cell& cell, std::optional<stored> known) {
  BV_TRY(check_site_names(options, known));
  if (known && has_same_names(options, *known)) return *std::move(known);
  stored first{.deployment = options.deployment, .region = options.region, .role = options.starts_as};
  BV_TRY(write_state(cell, first));
  return first;
}

}  // namespace

result<prepared_site> prepare(const site_options& options, site_folder& folder,
                              const std::vector<std::shared_ptr<const aggregate_type>>& aggregates, const clock& time,
                              const note_handler& notes) {
  BV_ASSIGN(auto known, read_state(folder.cell(state_cell)));
  const bool was_primary = known && known->role == role::primary;
  BV_ASSIGN(auto before, check_or_create_state(options, folder.cell(state_cell), std::move(known)));
  BV_ASSIGN(auto state, preparation(options, folder, notes, std::move(before)).run(aggregates, time.now()));
  prepared_site prepared{.role = state.role,
                         .cluster_shards = state.role == role::follower ? std::uint16_t{1} : options.shards,
                         .resumes_as_primary = was_primary && state.role == role::primary};
  if (const auto* const self = find_founder(state.seat, options.node)) {
    prepared.seat = found_cluster{state.seat, {}};
    prepared.seat_id = node_id{self->node};
  }
  prepared.stored = std::move(state);
  return prepared;
}

result<role> check_folder(const site_options& options, site_folder& folder) {
  BV_ASSIGN(const auto known, read_state(folder.cell(state_cell)));
  BV_TRY(check_site_names(options, known));
  return known ? known->role : options.starts_as;
}

result<std::optional<role>> stored_role(site_folder& folder) {
  BV_ASSIGN(const auto state, read_state(folder.cell(state_cell)));
  return state ? std::optional(state->role) : std::nullopt;
}

}  // namespace bv::runtime::region
