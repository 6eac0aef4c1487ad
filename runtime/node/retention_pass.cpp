#include "runtime/node/retention_pass.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/order/stored_stamps.hpp"
#include "runtime/stored_data/key_expiry.hpp"
#include "runtime/stored_data/log_pages.hpp"
#include "storage/batch.hpp"
#include "storage/coding.hpp"
#include "storage/log_rules.hpp"

namespace bv::runtime {
namespace {

using storage::log_index;

std::string cursor_name_of(const retention_rule& rule) {
  return rule.name.empty() ? rule.type : rule.type + "/" + rule.name;
}

/// Keys are sorted by tenant first, so this takes at most two seeks per tenant.
result<bool> shard_has_type(storage::derived_store& derived, storage::shard_id shard, std::string_view type) {
  for (std::string after;;) {
    BV_ASSIGN(const auto first, derived.scan(shard, after, 1));
    if (first.empty()) return false;
    const auto& key = first.front();
    if (key.type() == type) return true;
    after.assign(key.tenant()).append("/").append(type).append("/");
    if (after < key.text()) after.assign(key.tenant()).push_back('/' + 1);
  }
}

}  // namespace

void retention_meter::add(log_index index, std::uint64_t added_bytes, std::uint64_t size_bytes_max) {
  constexpr std::uint64_t stretches_max = 256;
  measured = index;
  if (added_bytes == 0) return;
  if (stretches.empty() || stretches.back().size_bytes > size_bytes_max / stretches_max) stretches.emplace_back();
  stretches.back() = {index, stretches.back().size_bytes + added_bytes};
  for (size_bytes += added_bytes; size_bytes > size_bytes_max; stretches.pop_front()) {
    size_bytes -= stretches.front().size_bytes;
    overdue = stretches.front().last;
  }
}

result<bool> skip_unused_type(storage::store& store, storage::shard_id shard, const retention_rule& rule) {
  const storage::event_offset end{store.derived->through(shard).value};
  BV_ASSIGN(const bool used, shard_has_type(*store.derived, shard, rule.type));
  if (used) return false;
  const auto cursor = dropped_cursor(cursor_name_of(rule));
  BV_ASSIGN(const auto before, store.log->read_cursor(cursor, shard));
  if (before < end) store.log->write_cursor(cursor, shard, end);
  return true;
}

retention_pass::retention_pass(environment around, timestamp now, const retention_options& options)
    : around_(around),
      cursor_name_(cursor_name_of(around.rule)),
      now_(now),
      rest_(options.rest),
      way_back_(options.way_back),
      end_(around.store.derived->through(around.shard)) {}

result<void> retention_pass::each_record(bytes_view batch, const record_visitor& visit) const {
  BV_ASSIGN(auto reader, storage::batch_reader::open(batch));
  storage::record_view record;
  std::vector<storage::event_view> events;
  while (true) {
    BV_ASSIGN(const bool more, reader.next(record, events));
    if (!more) return {};
    if (record.dropped || type_of_record(record) != around_.rule.type) continue;
    const auto covered = storage::leading_events(events, around_.rule.ordinals);
    if (covered == 0 && !events.empty()) continue;
    BV_ASSIGN(const bool on, visit(record, std::span(events).first(covered)));
    if (!on) return {};
  }
}

result<retention_pass::found> retention_pass::measure() {
  constexpr std::size_t fixed_fields_bytes = 48;
  auto& log = *around_.store.log;
  BV_ASSIGN(const auto dropped, log.read_cursor(dropped_cursor(cursor_name_), around_.shard));
  const auto bounds = log.bounds(around_.shard);
  const auto from = std::max({around_.meter.measured.next(), log_index{dropped.value + 1}, bounds.first});
  if (!bounds.sound || from > std::min(end_, bounds.last))
    return found{.over_limit = around_.meter.overdue.value > dropped.value};
  BV_ASSIGN(const auto page, log.read(around_.shard, from, page_bytes));
  for (const auto& one : page) {
    if (one.index > end_) break;
    std::uint64_t size_bytes = 0;
    BV_TRY(each_record(one.data, [&](const auto& record, auto events) -> result<bool> {
      size_bytes += fixed_fields_bytes + record.entity.size() + record.principal.size() + record.trace.size() +
                    record.reply.size() + record.state.size();
      for (const auto& event : events) size_bytes += event.payload.size();
      return true;
    }));
    around_.meter.add(one.index, size_bytes, around_.rule.size_bytes_max);
  }
  return found{.more = !page.empty()};
}

/// The expired batches after `after`.
result<std::vector<storage::log_entry>> retention_pass::next_page(log_index after) {
  auto& log = *around_.store.log;
  states_.clear();
  links_.clear();
  const auto bounds = log.bounds(around_.shard);
  const auto from = std::max(after.next(), bounds.first);
  std::vector<storage::log_entry> page;
  if (!bounds.sound || from > std::min(end_, bounds.last)) return page;
  // Most of the time the next batch is too young, and one look enough.
  BV_ASSIGN(page, log.read(around_.shard, from, 1));
  const auto expired = [&](const storage::log_entry& one) -> result<bool> {
    BV_ASSIGN(const auto batch, storage::batch_reader::open(one.data));
    // Control batches have no time of their own.
    return one.index <= end_ && (batch.is_control() || one.index <= around_.meter.overdue ||
                                 aging_since(log, around_.shard, batch, now_) <= now_ - around_.rule.keep);
  };
  if (!page.empty()) {
    BV_ASSIGN(const bool begins, expired(page.front()));
    if (!begins) return std::vector<storage::log_entry>{};
  }
  BV_ASSIGN(page, log.read(around_.shard, from, page_bytes));
  std::size_t count = 0;
  for (; count < page.size(); ++count) {
    BV_ASSIGN(const bool old, expired(page[count]));
    if (!old) break;
  }
  page.resize(count);
  return page;
}

result<log_index> retention_pass::state_of(const storage::record_view& record) {
  if (const auto known = states_.find(record.entity); known != states_.end()) return known->second;
  BV_ASSIGN(const auto entity, entity_key::parse(record.entity));
  BV_ASSIGN(const auto state, around_.store.derived->state_at(around_.shard, entity));
  return states_[bytes(record.entity)] = state;
}

/// A state that has later records is replaced too, so the cursor passes only states without any.
result<retention_pass::standing> retention_pass::standing_of(const storage::record_view& record, log_index index) {
  BV_ASSIGN(const auto state, state_of(record));
  if (state > index) {
    BV_ASSIGN(const bool released, releases(state, record));
    return released ? standing::replaced : standing::needs_state;
  }
  if (state < index || record.state.empty()) return standing::needs_state;
  BV_ASSIGN(const auto entity, entity_key::parse(record.entity));
  BV_ASSIGN(const auto row, around_.store.derived->find(around_.shard, entity));
  return row && row->last > index ? standing::needs_state : standing::is_current_state;
}

result<timestamp> retention_pass::written_at(log_index index) {
  constexpr std::size_t times_max = 4096;
  if (const auto known = state_times_.find(index); known != state_times_.end()) return known->second;
  if (state_times_.size() == times_max) state_times_.clear();
  BV_ASSIGN(const auto entries, around_.store.log->read(around_.shard, index, 1));
  if (entries.empty()) return storage::missing_batch(around_.shard, index);
  BV_ASSIGN(const auto batch, storage::batch_reader::open(entries.front().data));
  return state_times_[index] = aging_since(*around_.store.log, around_.shard, batch, now_);
}

result<retention_pass::found> retention_pass::look_for_states() {
  auto& log = *around_.store.log;
  const auto cursor = states_cursor(cursor_name_);
  BV_ASSIGN(const auto looked, log.read_cursor(cursor, around_.shard));
  BV_ASSIGN(const auto dropped, log.read_cursor(dropped_cursor(cursor_name_), around_.shard));
  BV_ASSIGN(const auto page, next_page(log_index{std::max(looked, dropped).value}));
  std::set<entity_key> missing;
  bool waits = false;  // for a state that is not committed yet, or too young to be replaced
  for (const auto& one : page) {
    BV_TRY(each_record(one.data, [&](const auto& record, auto) -> result<bool> {
      BV_ASSIGN(const auto stands, standing_of(record, one.index));
      if (stands == standing::replaced) return true;
      if (stands == standing::is_current_state) {
        BV_ASSIGN(const bool has_keys, has_expired_keys(record.state, now_ - around_.remember_for));
        if (!has_keys) return true;
      }
      BV_ASSIGN(auto entity, entity_key::parse(record.entity));
      BV_ASSIGN(const auto state, state_of(record));
      BV_ASSIGN(const auto since, state.value == 0 ? timestamp{} : written_at(state));
      if (requested_.contains(entity) || (state.value > 0 && since > now_ - way_back_ - rounds_to_drop * rest_))
        waits = true;
      else
        missing.insert(std::move(entity));
      return missing.size() < states_at_once_max;
    }));
    if (missing.size() >= states_at_once_max) break;
  }
  if (page.empty() || (waits && missing.empty())) return found{};
  if (missing.empty()) log.write_cursor(cursor, around_.shard, storage::event_offset{page.back().index.value});
  requested_ = std::move(missing);
  return found{.more = true, .without_state = {requested_.begin(), requested_.end()}};
}

result<bool> retention_pass::settled(log_index state) {
  BV_ASSIGN(const auto since, written_at(state));
  if (since > now_ - way_back_) return false;
  if (state <= around_.store.derived->durable_through(around_.shard)) return true;
  must_flush_ = true;
  return false;
}

retention_pass::state_link retention_pass::link_in(const storage::record_view& record) {
  state_link link;
  storage::decoder fields(record.state.empty() ? bytes_view() : record.reply);
  if (!fields.rest.empty()) link.earlier = log_index{fields.varint()};
  if (!fields.rest.empty()) link.released_version = fields.varint();
  return link;
}

result<bool> retention_pass::releases(log_index state, const storage::record_view& record) {
  if (!around_.rule.awaits_release || record.event_count == 0 || mutated("needed-events-dropped")) return true;
  BV_ASSIGN(const auto link, link_of_state(state, record.entity));
  return link && record.version <= link->released_version;
}

result<std::optional<retention_pass::state_link>> retention_pass::link_of_state(log_index index, bytes_view entity) {
  const auto [known, is_new] = links_.try_emplace({index, bytes(entity)});
  if (!is_new) return known->second;
  BV_ASSIGN(const auto page, read_page(*around_.store.log, around_.shard, log_index{index.value - 1}, index, 1));
  auto& link = known->second;
  for (const auto& batch : page)
    BV_TRY(visit_batch_records(batch.data, [&](const auto& record, const auto&) -> result<void> {
      if (record.entity == entity && !record.state.empty()) link = link_in(record);
      return {};
    }));
  return link;
}

/// Of many entities in constant use, some always have a young state. Waiting for it would stop the cursor for good.
result<log_index> retention_pass::settled_state_after(const storage::record_view& record, log_index index) {
  BV_ASSIGN(const auto newest, state_of(record));
  BV_ASSIGN(const bool is_settled, settled(newest));
  if (is_settled) return newest;
  BV_ASSIGN(const auto link, link_of_state(newest, record.entity));
  if (!link || link->earlier <= index || mutated("retention-waits-for-newest-state")) return log_index{};
  BV_ASSIGN(const bool link_is_settled, settled(link->earlier));
  BV_ASSIGN(const bool released, releases(link->earlier, record));
  return link_is_settled && released ? link->earlier : log_index{};
}

result<bool> retention_pass::prepare_drop(const storage::log_entry& batch, log_index cursor, drop_work& work) {
  replacements states;
  bool ready = true;
  BV_TRY(each_record(batch.data, [&](const auto& record, auto events) -> result<bool> {
    if (!states.contains(record.entity)) {
      BV_ASSIGN(const auto stands, standing_of(record, batch.index));
      // The state before this one stayed if it was current when the cursor passed it.
      const auto earlier = link_in(record).earlier;
      const bool is_passed = earlier.value > 0 && earlier <= cursor && !mutated("passed-state-kept");
      BV_ASSIGN(const auto passed_state,
                is_passed ? link_of_state(earlier, record.entity) : std::optional<state_link>{});
      if (stands == standing::is_current_state && !passed_state) return true;
      BV_ASSIGN(const auto state,
                stands == standing::needs_state ? log_index{} : settled_state_after(record, batch.index));
      ready = state.value > 0;
      if (!ready) return false;
      if (passed_state) work.batches[earlier].emplace(record.entity, state);
      if (stands == standing::is_current_state) return true;
      states.emplace(record.entity, state);
    }
    const bool has_waypoint = record.version % storage::waypoint_events < record.event_count;
    if (has_waypoint && events.size() == record.event_count) work.with_waypoints.insert(*states.find(record.entity));
    return true;
  }));
  if (ready) work.batches[batch.index] = std::move(states);
  return ready;
}

result<retention_pass::found> retention_pass::drop() {
  auto& store = around_.store;
  const auto cursor = dropped_cursor(cursor_name_);
  BV_ASSIGN(const auto dropped, store.log->read_cursor(cursor, around_.shard));
  BV_ASSIGN(const auto passed, passed_by_followers(*store.log, around_.shard, around_.followers, around_.rule.type));
  BV_ASSIGN(auto page, next_page(log_index{dropped.value}));
  must_flush_ = false;
  drop_work work;
  std::size_t count = 0;
  // Whole batches only: what can't go yet is looked at again.
  for (; count < page.size(); ++count) {
    BV_ASSIGN(const auto head, storage::batch_reader::open(page[count].data));
    if (head.event_count() > 0 && head.next_offset().value - 1 > passed.value) break;
    BV_ASSIGN(const bool ready, prepare_drop(page[count], log_index{dropped.value}, work));
    if (!ready) break;
  }
  if (count == 0) {
    // A busy node does that by itself.
    if (must_flush_) BV_TRY(store.derived->flush());
    return found{.more = must_flush_};
  }
  found done{.more = true, .through = page[count - 1].index};
  std::vector<storage::log_entry> fresh;
  auto next = page.begin();
  for (const auto& [index, states] : work.batches) {
    const bool is_earlier = index.value <= dropped.value;
    std::vector<storage::log_entry> earlier;
    if (is_earlier) {
      BV_ASSIGN(earlier, store.log->read(around_.shard, index, 1));
      if (earlier.empty()) return storage::missing_batch(around_.shard, index);
    }
    const auto& whole = is_earlier ? earlier.front().data : (next++)->data;
    const auto state_for = [&known = states](const storage::record_view& record) {
      const auto state = known.find(record.entity);
      return state == known.end() ? log_index{} : state->second;
    };
    BV_ASSIGN(auto less, storage::drop_records(whole, state_for, around_.rule.ordinals));
    done.freed_bytes += whole.size() - std::min(whole.size(), less.size());
    fresh.push_back({index, std::move(less)});
  }
  if (!mutated("dropped-records-keep-waypoints")) BV_TRY(prune_waypoints(work.with_waypoints, done.through));
  // All of them, also those that stay as they are: a file goes when nothing in it is the newest any more.
  if (done.freed_bytes > 0) BV_TRY(store.log->replace(around_.shard, std::move(fresh)));
  store.log->write_cursor(cursor, around_.shard, storage::event_offset{done.through.value});
  return done;
}

/// Never as far as an entity's state, which may be its last record.
result<void> retention_pass::prune_waypoints(const replacements& states, log_index through) const {
  std::map<log_index, std::vector<entity_key>> by_limit;
  for (const auto& [text, state] : states) {
    BV_ASSIGN(auto entity, entity_key::parse(text));
    by_limit[std::min(through, log_index{state.value - 1})].push_back(std::move(entity));
  }
  for (const auto& [limit, entities] : by_limit) BV_TRY(around_.store.derived->prune(around_.shard, entities, limit));
  return {};
}

}  // namespace bv::runtime
