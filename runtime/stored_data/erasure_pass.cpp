#include "runtime/stored_data/erasure_pass.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "base/schema/contract.hpp"
#include "base/schema/runtime/stored.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/entities/upcast.hpp"
#include "runtime/log/projection.hpp"
#include "runtime/order/stored_stamps.hpp"
#include "runtime/stored_data/log_pages.hpp"
#include "storage/log_rules.hpp"

namespace bv::runtime {
namespace {

/// Why the read model needs the events of deleted entities; empty if it does not.
std::string_view obstacle_to_erasure(const projection& read_model, const aggregate_type& type) {
  const auto& contract = type.contract();
  const auto interests = read_model.interests();
  if (!wanted(interests, contract.name()) || read_model.tolerates_retention()) return {};
  if (!read_model.handles_deletion()) return "does not declare handles_deletion";
  const auto is_missed = [&](const schema::event_type& event) {
    return event.deletes && !wanted(interests, contract.name(), current_ordinal(type, event.ordinal));
  };
  return std::ranges::any_of(contract.events(), is_missed) ? "does not handle every deleting event" : "";
}

/// When a type or an event is added to the list, the name changes, and the whole log is searched again.
std::string erasure_cursor_name(const contract_list& types) {
  std::set<std::string> events;
  for (const auto* contract : types)
    for (const auto& event : contract->events())
      if (event.deletes) events.insert(contract->name() + "." + std::to_string(event.ordinal) + " ");
  std::string text;
  for (const auto& event : events) text += event;
  return std::string(storage::erased_records) + "/" + std::to_string(hash64(text));
}

}  // namespace

contract_list erasable_types(std::span<const std::shared_ptr<const aggregate_type>> types,
                             std::span<const std::shared_ptr<const projection>> projections,
                             const note_handler& notes) {
  contract_list erasable;
  for (const auto& type : types) {
    const auto& contract = type->contract();
    if (!contract.deletable()) continue;
    bool needed = false;
    for (const auto& read_model : projections) {
      const auto obstacle = obstacle_to_erasure(*read_model, *type);
      if (obstacle.empty()) continue;
      needed = true;
      notes({note_level::warning, "the events of deleted '" + contract.name() +
                                      "' entities are kept, because the read model '" + read_model->name() +
                                      "' is rebuilt from them and " + std::string(obstacle)});
    }
    if (!needed) erasable.push_back(&contract);
  }
  return erasable;
}

erasure_pass::erasure_pass(environment around, timestamp now, duration age_min)
    : around_(around),
      cursor_name_(erasure_cursor_name(around.types)),
      now_(now),
      written_until_(now - age_min),
      end_(around.store.derived->through(around.shard)) {}

const schema::aggregate_contract* erasure_pass::erasable_type_of(const storage::record_view& record) const {
  const auto found = std::ranges::find(around_.types, type_of_record(record), &schema::aggregate_contract::name);
  return found == around_.types.end() ? nullptr : *found;
}

result<std::vector<storage::log_entry>> erasure_pass::page_after(storage::log_index index) const {
  return read_page(*around_.store.log, around_.shard, index, end_);
}

result<retention_step> erasure_pass::look_for_states() {
  auto& log = *around_.store.log;
  const auto cursor = states_cursor(cursor_name_);
  BV_ASSIGN(const auto looked, log.read_cursor(cursor, around_.shard));
  BV_ASSIGN(const auto page, page_after(storage::log_index{looked.value}));
  std::set<entity_key> missing;
  bool waits = false;  // for a tombstone that is not committed yet
  for (const auto& batch : page)
    BV_TRY(visit_batch_records(batch.data, [&](const auto& record, const auto& events) -> result<void> {
      const auto* const contract = events.empty() ? nullptr : erasable_type_of(record);
      if (!contract || !contract->deletes(events.back().ordinal) || missing.size() == states_at_once_max) return {};
      BV_ASSIGN(auto entity, entity_key::parse(record.entity));
      BV_ASSIGN(const auto state, around_.store.derived->state_at(around_.shard, entity));
      if (state > batch.index) return {};
      // Events can follow one that was marked as deleting only after it was stored. That entity is not deleted.
      BV_ASSIGN(const auto row, around_.store.derived->find(around_.shard, entity));
      if (!row || row->version != record.version) return {};
      if (requested_.contains(entity))
        waits = true;
      else
        missing.insert(std::move(entity));
      return {};
    }));
  if (page.empty() || waits) return retention_step{};
  if (missing.empty()) log.write_cursor(cursor, around_.shard, storage::event_offset{page.back().index.value});
  requested_ = std::move(missing);
  return retention_step{.more = true, .without_state = {requested_.begin(), requested_.end()}};
}

result<retention_step> erasure_pass::drop() {
  if (collecting_) return collect_page();
  return affected_.empty() ? search_window() : drop_affected();
}

result<retention_step> erasure_pass::collect_page() {
  BV_ASSIGN(const auto cursor, around_.store.log->read_cursor(dropped_cursor(cursor_name_), around_.shard));
  BV_ASSIGN(const auto page, page_after(collected_through_.value_or(storage::log_index{cursor.value})));
  collecting_ = !page.empty();
  for (const auto& batch : page) {
    BV_ASSIGN(collecting_, is_full() ? false : collect(batch));
    if (!collecting_) break;
    collected_through_ = batch.index;
  }
  if (!needs_scrub()) finish();
  // After a crash, the derived store must not point to a record that is gone.
  if (!needs_scrub() || collecting_) return retention_step{.more = collecting_};
  BV_TRY(around_.store.derived->flush());
  for (const auto& [text, found] : tombstones_) {
    if (found.version < storage::waypoint_events) continue;
    BV_ASSIGN(const auto entity, entity_key::parse(text));
    BV_TRY(around_.store.derived->prune(around_.shard, {&entity, 1}, storage::log_index{found.index.value - 1}));
  }
  return retention_step{.more = true};
}

result<bool> erasure_pass::collect(const storage::log_entry& batch) {
  BV_ASSIGN(const auto head, storage::batch_reader::open(batch.data));
  if (aging_since(*around_.store.log, around_.shard, head, now_) > written_until_) return false;
  if (!head.knows_retention()) return true;
  std::map<bytes, tombstone> in_batch;
  bool passed = true;
  BV_TRY(visit_batch_records(batch.data, [&](const auto& record, const auto&) -> result<void> {
    const auto* const contract = record.state.empty() ? nullptr : erasable_type_of(record);
    if (!contract) return {};
    stored::entity_snapshot snapshot;
    BV_TRY(stored::decode(record.state, snapshot));
    if (!snapshot.deleted) return {};
    BV_ASSIGN(const auto followed,
              passed_by_followers(*around_.store.log, around_.shard, around_.followers, contract->name()));
    passed = passed && followed.value >= head.first_offset().value - 1;
    in_batch[bytes(record.entity)] = {batch.index, record.version};
    return {};
  }));
  if (!passed || in_batch.empty()) return passed;
  for (const auto& [entity, found] : in_batch) tombstones_[entity] = found;
  found_ = tombstones_.size();
  searched_from_ = batch.index;
  return true;
}

storage::log_index erasure_pass::replacement_of(const storage::record_view& record, storage::log_index index) const {
  const auto found = tombstones_.find(record.entity);
  if (found == tombstones_.end() || index >= found->second.index) return {};
  const bool deleting = record.event_count > 0 && record.version == found->second.version;
  return deleting && !mutated("deleting-event-erased") ? storage::log_index{} : found->second.index;
}

result<retention_step> erasure_pass::search_window() {
  auto& log = *around_.store.log;
  const auto until = searched_from_, first = log.bounds(around_.shard).first;
  if (until <= first || first_records_seen_ == found_) {
    tombstones_.clear();
    return retention_step{};
  }
  searched_from_.value -= std::min(window_batches, until.value - first.value);
  for (auto next = searched_from_; next < until;) {
    BV_ASSIGN(const auto page, log.read(around_.shard, next, window_read_bytes));
    if (page.empty()) return storage::missing_batch(around_.shard, next);
    // A range record can span many windows.
    BV_ASSIGN(const auto oldest, storage::batch_reader::open(page.front().data));
    if (next == searched_from_) searched_from_ = std::max(oldest.first_index(), first);
    for (const auto& batch : page) {
      if (batch.index >= until) break;
      bool affected = false;
      BV_TRY(visit_batch_records(batch.data, [&](const auto& record, const auto&) -> result<void> {
        affected = affected || replacement_of(record, batch.index).value > 0;
        if (record.previous.value == 0 && tombstones_.contains(record.entity)) ++first_records_seen_;
        return {};
      }));
      if (affected) affected_.push_back(batch.index);
    }
    next = page.back().index.next();
  }
  return retention_step{.more = true};
}

result<retention_step> erasure_pass::drop_affected() {
  auto& log = *around_.store.log;
  retention_step done{.more = true, .through = affected_.back()};
  std::vector<storage::log_entry> reduced;
  for (std::size_t size_bytes = 0; !affected_.empty() && size_bytes < page_bytes; affected_.pop_back()) {
    const auto index = affected_.back();
    BV_ASSIGN(const auto page, log.read(around_.shard, index, 1));
    if (page.empty()) return storage::missing_batch(around_.shard, index);
    const auto& whole = page.front().data;
    const auto tombstone_of = [&](const storage::record_view& record) { return replacement_of(record, index); };
    BV_ASSIGN(auto less, storage::drop_records(whole, tombstone_of, {}, storage::erased_records));
    size_bytes += whole.size();
    done.freed_bytes += whole.size() - std::min(whole.size(), less.size());
    reduced.push_back({index, std::move(less)});
  }
  BV_TRY(log.replace(around_.shard, std::move(reduced)));
  return done;
}

void erasure_pass::finish() const {
  if (!collected_through_) return;
  around_.store.log->write_cursor(dropped_cursor(cursor_name_), around_.shard,
                                  storage::event_offset{collected_through_->value});
}

}  // namespace bv::runtime
