#include "runtime/stored_data/expiry_pass.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/entities/entity.hpp"
#include "runtime/log/event_log.hpp"
#include "runtime/shard_of.hpp"
#include "runtime/stored_data/log_pages.hpp"
#include "storage/expiry.hpp"

namespace bv::runtime {
namespace {

std::string looked_cursor() { return states_cursor(storage::expiring_type); }
std::string listed_cursor() { return looked_cursor() + "/listed"; }

/// Calls `visit(run, time of the record)` for the runs whose newest record lies in one of the batches.
template <class Visit>
result<void> visit_last_records(storage::derived_store& derived, storage::shard_id shard,
                                std::span<const storage::log_entry> batches, const Visit& visit) {
  for (const auto& batch : batches) {
    BV_ASSIGN(const auto head, storage::batch_reader::open(batch.data));
    BV_TRY(visit_batch_records(batch.data, [&](const auto& record, const auto&) -> result<void> {
      if (type_of_record(record) != storage::expiring_type) return {};
      BV_ASSIGN(auto run, entity_key::parse(record.entity));
      BV_ASSIGN(const auto row, derived.find(shard, run));
      if (!row || row->last != batch.index) return {};
      return visit(std::move(run), std::max(record.at, head.written_at()));
    }));
  }
  return {};
}

}  // namespace

expiry_pass::expiry_pass(environment around, timestamp now, duration way_back)
    : around_(around), now_(now), settled_until_(now - way_back), end_(around.store.derived->through(around.shard)) {}

result<storage::log_index> expiry_pass::cursor(const std::string& name) const {
  BV_ASSIGN(const auto stored, around_.store.log->read_cursor(name, around_.shard));
  return storage::log_index{stored.value};
}

std::vector<expired_run> expiry_pass::runs() const {
  std::vector<expired_run> all;
  for (const auto& [text, run] : dead_)
    if (auto key = entity_key::parse(text)) all.push_back({*std::move(key), run.until});
  return all;
}

result<std::unique_ptr<entity_state>> expiry_pass::read_run(const entity_key& run) {
  const auto shard = shard_of(run, around_.shard_count);
  if (around_.holds(shard)) {
    auto found = recover_entity(around_.store, shard, run, around_.type, around_.bounds);
    if (around_.holds(shard)) return std::move(found).map([](recovered_entity&& all) { return std::move(all.state); });
  }
  if (const auto known = remote_states_.find(run); known != remote_states_.end())
    return around_.type.decode(known->second);
  needed_.insert(run);
  return failure(error_kind::unavailable, "log_pending", "the run is on another node");
}

result<bool> expiry_pass::may_expire(const entity_key& run) {
  const aggregate_type::state_reader read = [&](std::string_view id) -> result<std::unique_ptr<entity_state>> {
    const auto key = entity_key::make(run.tenant(), run.type(), id);
    if (!key) return around_.type.create();
    return read_run(*key);
  };
  BV_ASSIGN(const auto found, recover_entity(around_.store, around_.shard, run, around_.type, around_.bounds));
  return around_.type.may_expire(*found.state, now_, read);
}

/// A run that is examined cannot change unnoticed: any new record lies beyond the page, and so beyond the new horizon.
result<retention_step> expiry_pass::look(timestamp until) {
  auto& log = *around_.store.log;
  BV_ASSIGN(const auto looked, cursor(looked_cursor()));
  BV_ASSIGN(const auto horizon, storage::read_horizon(*around_.store.derived, around_.shard));
  BV_ASSIGN(page_, read_old_page(log, around_.shard, std::max({looked, horizon, moved_to_}), end_, until, now_));
  if (page_.empty()) return retention_step{};
  std::set<entity_key> staying;
  BV_TRY(
      visit_last_records(*around_.store.derived, around_.shard, page_, [&](entity_key run, timestamp) -> result<void> {
        if (finished_.contains(run) || staying.size() + needed_.size() >= kept_alive_at_once_max) return {};
        const auto finished = may_expire(run);
        if (!finished) return is_pending(finished.error()) ? result<void>() : failure(finished.error());
        (*finished ? finished_ : staying).insert(std::move(run));
        return {};
      }));
  if (!needed_.empty()) return retention_step{.more = true};
  remote_states_.clear();
  if (std::ranges::any_of(staying, [&](const auto& run) { return requested_.contains(run); }))
    return retention_step{};  // their records are not committed yet
  requested_ = std::move(staying);
  if (!requested_.empty()) return retention_step{.more = true, .without_state = {requested_.begin(), requested_.end()}};
  const auto last = page_.back().index;
  if (std::exchange(finished_, {}).empty() && moved_to_.value == 0) {
    log.write_cursor(looked_cursor(), around_.shard, storage::event_offset{last.value});
    return retention_step{.more = true};
  }
  moved_to_ = last;
  return retention_step{.more = true, .through = last};
}

result<retention_step> expiry_pass::list() {
  BV_ASSIGN(const auto listed, cursor(listed_cursor()));
  BV_ASSIGN(const auto dropped, cursor(dropped_cursor(storage::expiring_type)));
  BV_ASSIGN(const auto horizon, storage::read_horizon(*around_.store.derived, around_.shard));
  BV_ASSIGN(page_, read_page(*around_.store.log, around_.shard, std::max(listed, dropped), std::min(horizon, end_)));
  dead_.clear();
  const auto add_run = [this](const entity_key& run, timestamp at) -> result<void> {
    dead_[run.text()].until = at;
    return {};
  };
  BV_TRY(visit_last_records(*around_.store.derived, around_.shard, page_, add_run));
  return retention_step{.more = !page_.empty()};
}

void expiry_pass::end_listing() const {
  around_.store.log->write_cursor(listed_cursor(), around_.shard, storage::event_offset{page_.back().index.value});
}

result<std::optional<storage::record_view>> expiry_pass::record_at(storage::log_index index, bytes_view entity) const {
  BV_ASSIGN(const auto page,
            read_page(*around_.store.log, around_.shard, storage::log_index{index.value - 1}, index, 1));
  std::optional<storage::record_view> found;
  for (const auto& batch : page) {
    BV_ASSIGN(const auto head, storage::batch_reader::open(batch.data));
    BV_TRY(visit_batch_records(batch.data, [&](const auto& record, const auto&) -> result<void> {
      if (found || record.entity != entity) return {};
      found.emplace().version = record.version;
      found->previous = record.previous;
      found->at = aging_since(*around_.store.log, around_.shard, head, now_);
      return {};
    }));
  }
  return found;
}

result<std::optional<horizon_record>> expiry_pass::settled_horizon() {
  auto& known = around_.horizons;
  const auto key = storage::horizon_key();
  BV_ASSIGN(const auto row, around_.store.derived->find(around_.shard, key));
  std::vector<horizon_record> newer;
  for (auto at = row ? row->last : storage::log_index{}; at.value > (known.empty() ? 0 : known.back().index.value);) {
    BV_ASSIGN(const auto record, record_at(at, key.text()));
    if (!record) break;
    // Of several in one batch, the first counts, unless it is the newest batch.
    newer.push_back({at, storage::log_index{at == row->last ? row->version : record->version}, record->at});
    if (record->at <= settled_until_) break;
    at = record->previous;
  }
  known.insert(known.end(), newer.rbegin(), newer.rend());
  while (known.size() > 1 && known[1].written_at <= settled_until_) known.pop_front();
  if (known.empty() || known.front().written_at > settled_until_) return std::optional<horizon_record>{};
  return std::optional(known.front());
}

result<retention_step> expiry_pass::collect() {
  auto& store = around_.store;
  BV_ASSIGN(const auto settled, settled_horizon());
  if (!settled) return retention_step{};
  settled_ = *settled;
  BV_ASSIGN(const auto dropped, cursor(dropped_cursor(storage::expiring_type)));
  BV_ASSIGN(page_, read_page(*store.log, around_.shard, dropped, settled_.horizon));
  if (page_.empty()) return retention_step{};
  // After a crash, the derived store must know the horizon, and must not replay the records that go.
  if (store.derived->durable_through(around_.shard) < settled_.index) BV_TRY(store.derived->flush());
  BV_ASSIGN(const auto passed,
            passed_by_followers(*store.log, around_.shard, around_.followers, storage::expiring_type));
  dead_.clear();
  earlier_.clear();
  std::set<bytes, std::less<>> living;
  std::size_t count = 0;
  for (; count < page_.size(); ++count) {
    BV_ASSIGN(const auto head, storage::batch_reader::open(page_[count].data));
    if (head.event_count() > 0 && head.next_offset().value - 1 > passed.value) break;
    BV_ASSIGN(const bool ready, collect_batch(page_[count], living));
    if (!ready) break;
  }
  page_.resize(count);
  return retention_step{.more = count > 0};
}

result<bool> expiry_pass::collect_batch(const storage::log_entry& batch, std::set<bytes, std::less<>>& living) {
  BV_ASSIGN(const auto head, storage::batch_reader::open(batch.data));
  bool ready = true;
  BV_TRY(visit_batch_records(batch.data, [&](const auto& record, const auto&) -> result<void> {
    if (!ready || type_of_record(record) != storage::expiring_type || living.contains(record.entity)) return {};
    BV_ASSIGN(const auto replacement, replacement_of(record, batch.index));
    ready = replacement.has_value();
    if (!ready) return {};
    if (replacement->value == 0) {
      living.emplace(record.entity);
      return {};
    }
    auto& run = dead_[bytes(record.entity)];
    run = {batch.index, std::max(run.replaced_by, *replacement), std::max({run.until, record.at, head.written_at()})};
    return collect_earlier_batches(record);
  }));
  return ready;
}

result<std::optional<storage::log_index>> expiry_pass::replacement_of(const storage::record_view& record,
                                                                      storage::log_index index) const {
  using verdict = std::optional<storage::log_index>;
  auto& derived = *around_.store.derived;
  BV_ASSIGN(const auto run, entity_key::parse(record.entity));
  BV_ASSIGN(const auto row, derived.find(around_.shard, run));
  if (!row || row->last <= settled_.horizon) return verdict(settled_.index);
  // The ID is in use. The record is of an expired run only if the current run begins after it.
  BV_ASSIGN(const auto waypoint, derived.waypoint_at(around_.shard, run, record.version + 1));
  for (auto at = waypoint.value > 0 ? waypoint : row->last; at > index;) {
    BV_ASSIGN(const auto later, record_at(at, record.entity));
    if (!later) return verdict();  // another node has dropped it, by a later horizon
    if (later->previous.value == 0) return later->at <= settled_until_ ? verdict(at) : verdict();
    at = later->previous;
  }
  return verdict(storage::log_index{});
}

/// The cursor has passed the records that a run wrote while it had to stay.
result<void> expiry_pass::collect_earlier_batches(const storage::record_view& record) {
  if (record.previous >= page_.front().index || mutated("long-run-keeps-early-records")) return {};
  for (auto at = record.previous; at.value > 0;) {
    BV_ASSIGN(const auto earlier, record_at(at, record.entity));
    if (!earlier) break;
    earlier_.insert(std::exchange(at, earlier->previous));
  }
  return {};
}

result<void> expiry_pass::reduce(const storage::log_entry& batch, std::vector<storage::log_entry>& reduced,
                                 retention_step& done) const {
  const auto horizon = storage::horizon_key();
  const auto replacement = [&](const storage::record_view& record) {
    if (record.entity == horizon.text()) return settled_.index;
    const auto run = dead_.find(record.entity);
    return run != dead_.end() && batch.index <= run->second.through ? run->second.replaced_by : storage::log_index{};
  };
  BV_ASSIGN(auto less, storage::drop_records(batch.data, replacement, {}, storage::expiring_type));
  if (less.size() >= batch.data.size()) return {};
  done.freed_bytes += batch.data.size() - less.size();
  reduced.push_back({batch.index, std::move(less)});
  return {};
}

/// Oldest first: after a crash, the links of the remaining records lead to all others that remain.
result<retention_step> expiry_pass::drop() {
  auto& log = *around_.store.log;
  retention_step done{.more = true, .through = page_.back().index};
  std::vector<entity_key> keys;
  for (auto& run : runs()) keys.push_back(std::move(run.key));
  if (!mutated("expired-run-keeps-index-row")) BV_TRY(around_.store.derived->prune(around_.shard, keys, done.through));
  std::vector<storage::log_entry> reduced;
  std::size_t read_bytes = 0;
  for (const auto index : earlier_) {
    BV_ASSIGN(const auto page, read_page(log, around_.shard, storage::log_index{index.value - 1}, index, 1));
    for (const auto& batch : page) {
      BV_TRY(reduce(batch, reduced, done));
      read_bytes += batch.data.size();
    }
    if (read_bytes < pass_page_bytes || reduced.empty()) continue;
    read_bytes = 0;
    BV_TRY(log.replace(around_.shard, std::exchange(reduced, {})));
  }
  for (const auto& batch : page_) BV_TRY(reduce(batch, reduced, done));
  if (!reduced.empty()) BV_TRY(log.replace(around_.shard, std::move(reduced)));
  log.write_cursor(dropped_cursor(storage::expiring_type), around_.shard, storage::event_offset{done.through.value});
  return done;
}

}  // namespace bv::runtime
