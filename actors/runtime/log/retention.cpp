// Why records may go although the log is the database: ADR 0015. In short: what an entity is, and which
// commands it remembers, is written into the log once more, behind its old records, by the same way as every
// record. From then on nobody needs those, wherever the log goes: a new member that is sent it, a restored
// backup, a node that lost what it had derived. Nor does it matter which of them a copy of the log still has.
#include "actors/runtime/log/retention.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "actors/runtime/entities/aggregate.hpp"
#include "actors/runtime/log/projection.hpp"
#include "protocols/schema/contract.hpp"
#include "storage/batch.hpp"
#include "storage/log_rules.hpp"

namespace bv::runtime {
namespace {

using storage::log_index;

bool is_of(const storage::record_view& record, std::string_view type) {
  const auto first = record.entity.find('/');
  return !record.dropped && record.entity.substr(first + 1).starts_with(type) &&
         record.entity.substr(first + 1 + type.size()).starts_with('/');
}

/// Calls `see` for each record of the type, until it says no.
result<void> each_record(bytes_view batch, std::string_view type,
                         const std::function<result<bool>(const storage::record_view&)>& see) {
  BV_ASSIGN(auto reader, storage::batch_reader::open(batch));
  storage::record_view record;
  std::vector<storage::event_view> events;
  while (true) {
    BV_ASSIGN(const bool more, reader.next(record, events));
    if (!more) return {};
    if (!is_of(record, type)) continue;
    BV_ASSIGN(const bool on, see(record));
    if (!on) return {};
  }
}

}  // namespace

std::string states_cursor(std::string_view type) { return "retention/states/" + std::string(type); }
std::string dropped_cursor(std::string_view type) { return "retention/dropped/" + std::string(type); }

result<void> check_retention(std::span<const retention_rule> rules,
                             std::span<const std::shared_ptr<const aggregate_type>> types,
                             std::span<const std::shared_ptr<const projection>> projections) {
  for (const auto& rule : rules) {
    if (std::ranges::none_of(types, [&](const auto& one) { return one->contract().name() == rule.type; }))
      return failure(error_kind::invalid, "unknown_type", "there is no aggregate type '" + rule.type + "'",
                     "[retention] keep");
    for (const auto& one : projections)
      if (wanted(one->interests(), rule.type))
        return failure(error_kind::invalid, "retention_impossible",
                       "events of '" + rule.type + "' must be kept forever: the read model '" + one->name() +
                           "' is rebuilt from all of them whenever its definition changes",
                       "[retention] keep");
  }
  return {};
}

/// Batches after `after` that have come of age, up to `through`.
result<std::vector<storage::log_entry>> retention_pass::next_page(log_index after, log_index through) {
  const auto bounds = store_.log->bounds(at_.shard);
  const auto from = std::max(after.next(), bounds.first);
  std::vector<storage::log_entry> page;
  if (!bounds.sound || from > std::min(through, bounds.last)) return page;
  // Most of the time the next batch is too young, and one look enough.
  BV_ASSIGN(page, store_.log->read(at_.shard, from, 1));
  const auto old_enough = [&](const storage::log_entry& one) -> result<bool> {
    BV_ASSIGN(const auto batch, storage::batch_reader::open(one.data));
    // Control batches have no time of their own.
    return one.index <= through && (batch.is_control() || batch.written_at() <= now_ - at_.rule.keep);
  };
  if (!page.empty()) {
    BV_ASSIGN(const bool begins, old_enough(page.front()));
    if (!begins) return std::vector<storage::log_entry>{};
  }
  BV_ASSIGN(page, store_.log->read(at_.shard, from, page_bytes));
  std::size_t count = 0;
  for (; count < page.size(); ++count) {
    BV_ASSIGN(const bool old, old_enough(page[count]));
    if (!old) break;
  }
  page.resize(count);
  return page;
}

result<log_index> retention_pass::state_of(const storage::record_view& record) {
  BV_ASSIGN(const auto entity, entity_key::parse(record.entity));
  return store_.derived->state_at(at_.shard, entity);
}

result<retention_pass::found> retention_pass::look_for_states() {
  const auto cursor = states_cursor(at_.rule.type);
  BV_ASSIGN(const auto looked, store_.log->read_cursor(cursor, at_.shard));
  BV_ASSIGN(const auto dropped, store_.log->read_cursor(dropped_cursor(at_.rule.type), at_.shard));
  BV_ASSIGN(const auto page, next_page(log_index{std::max(looked, dropped).value}, store_.derived->through(at_.shard)));
  found seen;
  if (page.empty()) return seen;
  std::set<entity_key> missing;
  for (const auto& one : page) {
    BV_TRY(each_record(one.data, at_.rule.type, [&](const auto& record) -> result<bool> {
      BV_ASSIGN(const auto state, state_of(record));
      const bool is_known = state > one.index || (state == one.index && !record.state.empty());
      if (!is_known) {
        BV_ASSIGN(auto entity, entity_key::parse(record.entity));
        missing.insert(std::move(entity));
      }
      return missing.size() < states_at_once_max;
    }));
    if (missing.size() >= states_at_once_max) break;
  }
  seen.more = true;
  seen.without_state.assign(missing.begin(), missing.end());
  if (missing.empty()) store_.log->write_cursor(cursor, at_.shard, storage::event_offset{page.back().index.value});
  return seen;
}

/// What all followers of the type have dealt with, as far as this node knows: who leads next goes on from there.
result<storage::event_offset> retention_pass::passed_by(std::span<const log_follower> followers) {
  storage::event_offset passed{~std::uint64_t{0}};
  for (const auto& one : followers) {
    if (!wanted(one.wanted, at_.rule.type)) continue;
    BV_ASSIGN(const auto cursor, store_.log->read_cursor(one.name, at_.shard));
    passed = std::min(passed, cursor);
  }
  return passed;
}

result<bool> retention_pass::settled(log_index state, timestamp before) {
  if (state.value == 0) return false;
  if (state <= settled_) return true;
  if (unsettled_.value > 0 && state >= unsettled_) return false;
  BV_ASSIGN(const auto entries, store_.log->read(at_.shard, state, 1));
  if (entries.empty()) return storage::missing_batch(at_.shard, state);
  BV_ASSIGN(const auto batch, storage::batch_reader::open(entries.front().data));
  const bool is_old = batch.written_at() <= before;
  if (is_old && state > store_.derived->durable_through(at_.shard)) {
    must_flush_ = true;
    return false;
  }
  (is_old ? settled_ : unsettled_) = state;
  return is_old;
}

result<retention_pass::found> retention_pass::drop(std::span<const log_follower> followers, duration way_back) {
  const auto cursor = dropped_cursor(at_.rule.type);
  BV_ASSIGN(const auto dropped, store_.log->read_cursor(cursor, at_.shard));
  BV_ASSIGN(const auto passed, passed_by(followers));
  BV_ASSIGN(auto page, next_page(log_index{dropped.value}, store_.derived->through(at_.shard)));
  found done;
  std::vector<storage::log_entry> fresh;
  for (const auto& one : page) {
    BV_ASSIGN(const auto head, storage::batch_reader::open(one.data));
    if (head.event_count() > 0 && head.next_offset().value - 1 > passed.value) break;
    // Whole batches only: what can't go yet is looked at again.
    std::map<bytes, log_index, std::less<>> states;
    bool ready = true;
    BV_TRY(each_record(one.data, at_.rule.type, [&](const auto& record) -> result<bool> {
      BV_ASSIGN(const auto state, state_of(record));
      if (state == one.index && !record.state.empty()) return true;  // it is the newest, and stays
      BV_ASSIGN(const bool old, settled(state, now_ - way_back));
      ready = state > one.index && old;
      if (ready) states.emplace(record.entity, state);
      return ready;
    }));
    if (!ready) break;
    BV_ASSIGN(auto less, storage::drop_records(one.data, [&](const storage::record_view& record) {
                const auto state = states.find(record.entity);
                return state == states.end() ? log_index{} : state->second;
              }));
    done.freed_bytes += one.data.size() - std::min(one.data.size(), less.size());
    fresh.push_back({one.index, std::move(less)});
  }
  if (fresh.empty()) {
    // A busy node does that by itself.
    if (must_flush_) BV_TRY(store_.derived->flush());
    done.more = must_flush_;
    return done;
  }
  const auto last = done.through = fresh.back().index;
  // All of them, also those that stay as they are: a file goes when nothing in it is the newest any more.
  if (done.freed_bytes > 0) BV_TRY(store_.log->replace(at_.shard, std::move(fresh)));
  store_.log->write_cursor(cursor, at_.shard, storage::event_offset{last.value});
  done.more = true;
  return done;
}

}  // namespace bv::runtime
