// The half of the node that looks at what it does: what its disk holds, what it holds to be committed, what it says.
#include <algorithm>
#include <limits>
#include <utility>

#include "base/assert.hpp"
#include "base/schema/cluster/frames.hpp"
#include "base/schema/contract.hpp"
#include "runtime/entities/upcast.hpp"
#include "runtime/log/log_cut.hpp"
#include "runtime/partial/shard_calls.hpp"
#include "runtime/read_models/projection_runner.hpp"
#include "runtime/replicas/facts_watch.hpp"
#include "sim/observe/breach.hpp"
#include "sim/world/batch_records.hpp"
#include "sim/world/sim_node_process.hpp"
#include "storage/digest/log_digest.hpp"
#include "storage/log_rules.hpp"

namespace bv::sim {
namespace {

/// Enough to run overdue ticks, and to learn that another node leads.
constexpr duration catch_up_after_pause = std::chrono::seconds{1};

/// Checkers see the events that handlers see. If an upcaster fails, the node reports it.
void upcast_observed(const runtime::aggregate_type& type, std::vector<observed_record>& records) {
  for (auto& record : records) {
    if (record.entity.type() != type.contract().name()) continue;
    for (auto& event : record.events) {
      const auto stored = event.ordinal;
      if (!runtime::upcast_event(type, event.ordinal, event.payload) || event.ordinal == stored) continue;
      event.stored_ordinal = stored;
      event.name = type.contract().events()[event.ordinal].name;
    }
  }
}

/// The derived store of a fenced node does not note control batches, which have no effect on it.
storage::log_index past_control_batches(storage::journal& journal, storage::shard_id shard, storage::log_index index) {
  for (; index < journal.bounds(shard).last; index = index.next()) {
    const auto page = journal.read(shard, index.next(), 1);
    if (!page || page->empty()) break;
    if (const auto batch = storage::batch_reader::open(page->front().data); !batch || !batch->is_control()) break;
  }
  return index;
}

}  // namespace

runtime::note_handler sim_node::notes_of_process() {
  return [this, mine = starts_](const runtime::note& said) {
    if (mine == starts_) note(said);
  };
}

void sim_node::note(const runtime::note& said) {
  if (said.level == runtime::note_level::info) return;
  const auto text = std::string(said.message) + (said.entity.empty() ? "" : " (" + std::string(said.entity) + ")");
  around_.log.add(around_.time.now(), trace_kind::node, name_, text);
  if (!around_.violated) return;
  if (said.user_fault) around_.violated(breach::handlers_succeed, name_ + ": " + text);
  if (said.message.ends_with(runtime::misordered_note))
    around_.violated(breach::read_models_follow, name_ + ": " + text);
}

runtime::node& sim_node::actors() { return *process_->actors; }

runtime::gateway& sim_node::entities() { return region_ ? region_->entities() : process_->actors->entities(); }

result<std::vector<observed_record>> sim_node::decode(storage::shard_id shard, storage::log_index index,
                                                      bytes_view data) const {
  auto contracts = process_->hosted.contracts();
  contracts.push_back(&runtime::members::contract::reflection());
  auto records =
      batch_records(contracts, {around_.what.where.system_of(number_), shard, index, around_.time.now()}, data);
  if (!records || !around_.what.hosted) return records;
  for (const auto& domain : *around_.what.hosted)
    for (const auto& type : domain.aggregates)
      if (runtime::has_upcasters(*type)) upcast_observed(*type, *records);
  return records;
}

void sim_node::see_batch(storage::shard_id shard, storage::log_index index, bytes_view data) {
  auto& seen = seen_[shard.value];
  BV_ASSERT(index == seen.next(), "a batch is handed on twice, or one is left out");
  seen = index;
  auto records = decode(shard, index, data);
  BV_ASSERT(records, "the node writes a batch that can't be read");
  if (!around_.replicas) whole_.emplace(std::pair(shard, index), data);
  if (const auto head = storage::batch_reader::open(data); head && head->event_count() > 0)
    process_->unpublished.push_back({shard, storage::event_offset{head->next_offset().value - 1}});
  if (region_ && !region_->on_committed(shard, data, *records)) return;
  for (auto& one : *records) around_.committed(std::move(one));
}

/// No client can observe this here, because the actors run without a pause until they are idle.
void sim_node::check_publication_order() {
  auto& batches = process_->unpublished;
  const auto is_readable = [&log = process_->actors->events()](const process::written_batch& batch) {
    return log.end(batch.shard) >= batch.last_offset;
  };
  while (!batches.empty() && is_readable(batches.front())) batches.pop_front();
  if (std::ranges::none_of(batches, is_readable) || !around_.violated) return;
  around_.violated(breach::log_sound, name_ + ": a batch can be read before an earlier one of shard " +
                                          std::to_string(batches.front().shard.value));
}

void sim_node::see_committed(storage::shard_id shard, storage::log_index through) {
  auto& log = *process_->store.log;
  through = std::min(through, log.bounds(shard).last);  // a founder notes its entry before it writes it
  bool first = false;
  for (auto& seen = seen_[shard.value]; seen < through;) {
    const auto page = log.read(shard, seen.next(), std::size_t{1} << 20);
    BV_ASSERT(page && !page->empty(), "a node holds something to be committed that it does not have");
    for (const auto& entry : *page) {
      if (entry.index > through) break;
      seen = entry.index;
      first = around_.replicas->add(id().value, shard, entry.index, entry.data);
      if (!first) continue;
      auto records = decode(shard, entry.index, entry.data);
      BV_ASSERT(records, "a batch is committed that can't be read");
      if (region_ && !region_->on_committed(shard, entry.data, *records)) continue;
      for (auto& one : *records) around_.committed(std::move(one));
    }
  }
  if (const auto hard = log.read_hard_state(shard); first && hard)
    around_.replicas->first_to_commit(id().value, shard, through, hard->term);
  see_whether_it_leads();
}

void sim_node::see_whether_it_leads() {
  // Later it may have given up waiting until it is level.
  if (process_->has_led || around_.time.now() - turns_since_ >= runtime::facts_watch::waits_at_most) return;
  process_->has_led = std::ranges::any_of(process_->actors->cluster().shards, &runtime::shard_status::serving);
  if (!process_->has_led) return;
  // The store is exact. The node's status is not: a follower updates its `taken_in` only once per tick.
  std::vector<storage::log_index> applied;
  const auto statuses = process_->actors->cluster().shards;
  for (storage::shard_id shard{0}; shard.value < around_.what.where.shards; ++shard.value)
    applied.push_back(holds(shard) ? process_->store.derived->through(shard) : statuses[shard.value].taken_in);
  for (storage::shard_id shard{0}; region_ && shard.value < around_.what.where.shards; ++shard.value)
    applied[shard.value] = past_control_batches(*process_->store.log, shard, applied[shard.value]);
  around_.replicas->serves(id().value, applied);
}

void sim_node::see_frame(runtime::node_id to, bytes_view data) {
  see_duplicate_admitted();
  sent_ = {sent_.frames + 1, sent_.size_bytes + data.size()};
  runtime::frames::frame sent;
  if (!runtime::frames::decode(data, sent)) return;
  if (const auto* const said = std::get_if<replication::body>(&sent.content))
    see_said(to, storage::shard_id{sent.shard}, *said);
  if (const auto* const several = std::get_if<runtime::frames::beat>(&sent.content))
    for (const auto& one : several->said) see_said(to, storage::shard_id{one.shard}, one.body);
}

void sim_node::probe_message(storage::shard_id shard, const replication::body& message) const {
  if (const auto* const vote = std::get_if<replication::vote_request>(&message))
    probe(vote->pre_vote ? "pre_vote" : "election", shard);
  if (std::holds_alternative<replication::take_over>(message)) probe("leadership_transfer", shard);
  if (std::holds_alternative<replication::mend_request>(message)) probe("log_repair", shard);
  const auto* const append = std::get_if<replication::append_request>(&message);
  if (append == nullptr) return;
  if (!around_.replicas->leads(id().value, shard, storage::term_number{append->term})) probe("elected", shard);
  if (append->rests) probe("shard_resting", shard);
}

void sim_node::see_said(runtime::node_id to, storage::shard_id shard, const replication::body& what) {
  if (probe_scope::listener() != nullptr) probe_message(shard, what);
  const auto hard = process_->store.log->read_hard_state(shard);
  if (hard) around_.replicas->sent(id().value, to.value, shard, what, {*hard, process_->store.log->bounds(shard).last});
}

std::vector<const schema::query_contract*> sim_node::queries() const {
  std::vector<const schema::query_contract*> all;
  for (const auto& one : process_->queries()) all.push_back(&one->contract());
  return all;
}

timestamp sim_node::next_timer(timestamp after, timestamp limit) const {
  if (!process_) return limit;
  limit = std::min(limit, clock_.timer_after(after).value_or(limit));
  const auto machine_ahead = clock_.now() - node_time().now();
  const storage::due_entity from{.due = node_time().now() - (around_.time.now() - after) + duration{1}, .entity = {}};
  for (std::uint16_t i = 0; i < around_.what.where.shards; ++i) {
    constexpr timestamp any_time{std::numeric_limits<std::int64_t>::max()};
    const auto due = process_->store.derived->due(storage::shard_id{i}, from, any_time, 1);
    if (due && !due->empty()) limit = std::min(limit, clock_.world_time_of(due->front().due + machine_ahead));
  }
  return limit;
}

node_load sim_node::load() const {
  node_load seen{.node = number_};
  if (!process_) return seen;
  const auto measured = process_->actors->metrics();
  const auto& bounds = around_.what.bounds;
  seen.entities_live = measured.entities_live;
  seen.in_flight = measured.in_flight;
  seen.entities_live_max = std::int64_t{bounds.live_entities_per_shard_max} * around_.what.where.shards;
  seen.in_flight_max = std::int64_t{bounds.in_flight_per_shard_max} * around_.what.where.shards;
  seen.records_uncommitted = measured.records_uncommitted;
  seen.serving = serving();
  seen.entity_bytes = measured.entities_live_bytes;
  seen.entity_bytes_max = static_cast<std::int64_t>(bounds.live_entities_bytes_max);
  seen.entity_bytes_peak = measured.entity_bytes_peak;
  // Checkers derive from the committed records what may exceed the limits. These do not describe a node that a pause
  // has left behind, or one whose history a promotion has replaced.
  if (around_.time.now() < paused_until_ + catch_up_after_pause || (region_ && !region_->is_current())) {
    seen.entities_live_max = std::max(seen.entities_live_max, seen.entities_live);
    seen.entity_bytes_max = std::max(seen.entity_bytes_max, seen.entity_bytes);
    seen.in_flight_max = std::max(seen.in_flight_max, seen.in_flight);
  }
  return seen;
}

storage::log_index sim_node::known_committed(storage::shard_id shard) const {
  const auto seen = seen_.find(shard.value);
  return seen == seen_.end() ? storage::log_index{} : seen->second;
}

std::optional<std::vector<storage::log_index>> sim_node::level() const {
  std::vector<storage::log_index> all;
  for (const auto& one : process_->actors->cluster().shards) {
    if (one.taken_in != one.committed) return std::nullopt;
    all.push_back(one.committed);
  }
  // A status can be one tick old, so equal statuses alone do not show that every node knows of the latest commit.
  for (const auto& [shard, seen] : seen_)
    if (shard < all.size() && all[shard] < seen) return std::nullopt;
  return all;
}

bool sim_node::holds(storage::shard_id shard) const { return process_ && process_->actors->events().holds(shard); }

std::optional<storage::shard_id> sim_node::misplaced_shard() const {
  const auto known = members();
  if (!known || (region_ != nullptr && region_->is_follower())) return std::nullopt;
  for (storage::shard_id shard{0}; shard.value < known->state.shards.size(); ++shard.value) {
    const bool is_wanted = runtime::may_hold(known->state, shard, id().value);
    if (holds(shard) != is_wanted || (!is_wanted && process_->store.log->bounds(shard).last.value > 0)) return shard;
  }
  return std::nullopt;
}

result<void> sim_node::see_unseen() {
  for (std::uint16_t i = 0; i < around_.what.where.shards; ++i) {
    const storage::shard_id shard{i};
    auto& log = *process_->store.log;
    for (auto from = seen_[i].next(); from <= log.bounds(shard).last;) {
      BV_ASSIGN(const auto page, log.read(shard, from, std::size_t{1} << 20));
      for (const auto& entry : page) see_batch(shard, entry.index, entry.data);
      from = page.back().index.next();
    }
  }
  return {};
}

/// So that checkers judge by all that ever happened, and a state
/// that retention has written by the events that it stands for.
result<bytes> sim_node::before_retention(storage::shard_id shard, storage::log_index index, bytes_view now) const {
  const auto batch = storage::batch_reader::open(now);
  if (!batch || !batch->knows_retention()) return bytes(now);
  const auto& whole = region_            ? region_->committed(shard, index)
                      : around_.replicas ? around_.replicas->whole(shard, index)
                                         : whole_.at({shard, index});
  if (says_less(now, whole)) return whole;
  return storage::corrupt_at(
      shard, index, {error_kind::internal, "log_changed", "what retention has left of the batch was not in it"});
}

result<std::vector<observed_record>> sim_node::read_disk() {
  std::vector<observed_record> all;
  for (std::uint16_t i = 0; i < around_.what.where.shards; ++i) {
    const storage::shard_id shard{i};
    if (!holds(shard)) continue;
    auto& log = *process_->store.log;
    const auto last = around_.what.where.clustered() ? seen_[i] : log.bounds(shard).last;
    std::uint64_t digest = 0;
    for (storage::log_index next{1}; next <= last;) {
      BV_ASSIGN(const auto page, log.read(shard, next, std::size_t{1} << 20));
      if (page.empty()) return storage::missing_batch(shard, next);  // it was seen to be committed
      for (const auto& entry : page) {
        if (next > last) break;
        BV_ASSIGN(const auto stored, storage::batch_reader::open(entry.data));
        if (around_.replicas && !stored.is_range()) around_.replicas->add(id().value, shard, entry.index, entry.data);
        for (; next <= entry.index; next = next.next()) {
          BV_ASSIGN(const auto whole, before_retention(shard, next, entry.data));
          BV_ASSIGN(auto records, decode(shard, next, whole));
          for (auto& one : records) all.push_back(std::move(one));
          digest += storage::fingerprint_of(*storage::batch_reader::open(whole));
        }
        if (stored.is_range() && stored.range().digest != digest)
          return storage::corrupt_at(shard, entry.index,
                                     {error_kind::internal, "log_changed", "a range record has a wrong digest"});
      }
    }
  }
  return all;
}

result<backup_image::sources> sim_node::backup_sources() {
  backup_image::sources sources;
  for (storage::shard_id shard{0}; shard.value < around_.what.where.shards; ++shard.value) {
    auto* holder = holds(shard) ? this : nullptr;
    for (const auto& other : *around_.nodes) {
      if (holder == this || !other->holds(shard) || other->around_.replicas == nullptr) continue;
      if (other->region_ != nullptr && other->region_->is_follower()) continue;
      if (holder == nullptr || other->known_committed(shard) > holder->known_committed(shard)) holder = other.get();
    }
    if (holder == nullptr) return failure(runtime::shard_unavailable(shard));
    sources.push_back({holder->process_->store.log.get(), &holder->disk_.cursor_keys(),
                       holder == this ? storage::log_index{~std::uint64_t{0}} : holder->known_committed(shard)});
  }
  return sources;
}

void sim_node::back_up(std::function<void(result<backup_image>)> done) {
  ++requests_;
  probe("backup_running");
  const auto confirmed = backup_sources().and_then(backup_image::read_cursors);
  if (!confirmed) return done(failure(confirmed.error()));
  const auto copy_logs = [this, confirmed](const runtime::log_cut& cut) {
    return backup_sources().and_then([&](const auto& sources) { return backup_image::take(sources, cut, *confirmed); });
  };
  process_->actors->close_time(
      [this, alive = std::weak_ptr(process_->alive), copy_logs, done = std::move(done)](result<runtime::log_cut> cut) {
        around_.time.after({}, [alive, copy_logs, done, cut = std::move(cut)] {
          if (!alive.expired()) done(cut.and_then(copy_logs));
        });
      });
}

result<void> sim_node::restore(const backup_image& backup, std::uint16_t seed) {
  BV_ASSERT(!process_, "a node is restored while it runs");
  ++restores_;
  newcomer_.reset();
  if (around_.what.where.clustered()) {
    take_founding_seat(id_of(seed));
    seen_.clear();
  }
  for (auto& [shard, seen] : seen_) seen = backup.last(storage::shard_id{shard});
  std::erase_if(whole_, [&](const auto& batch) { return batch.first.second > backup.last(batch.first.first); });
  return disk_.replace(number_ == seed ? &backup : nullptr);
}

}  // namespace bv::sim
