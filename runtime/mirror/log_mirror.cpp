// The half of the mirror that runs on its callers' threads.
#include "runtime/mirror/log_mirror.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "storage/batch.hpp"

namespace bv::runtime {
namespace {

/// Its shard never starts, so it serves only stale views.
class mirrored_shard_log final : public shard_log {
 public:
  mirrored_shard_log(const log_mirror& owner, storage::shard_id shard) : owner_(owner), shard_(shard) {}

  [[nodiscard]] log_place next() const override { return {}; }
  [[nodiscard]] storage::log_index committed() const override { return {}; }
  void append(shared_bytes, storage::event_offset) override { BV_ASSERT(false, "a mirror's shard has written"); }
  void on_snapshot(const entity_key&, const storage::snapshot&) override {}
  [[nodiscard]] bool alone() const override { return false; }
  void confirm(std::function<void(result<void>)>) override { BV_ASSERT(false, "a mirror's shard has started"); }
  [[nodiscard]] staleness how_stale() const override { return owner_.how_stale(shard_); }

 private:
  const log_mirror& owner_;
  const storage::shard_id shard_;
};

error mirror_starting() {
  return {error_kind::unavailable, "starting", "the node is starting; retry shortly", {}, 1000};
}

tl::unexpected<error> mirror_out_of_order(const std::string& message) {
  return failure(error_kind::conflict, "mirror_out_of_order", message);
}

/// The last batch with a state that replaces a dropped record of this one; 0 if it has all its records.
result<storage::log_index> replacing_states_end(storage::batch_reader batch) {
  storage::log_index end;
  storage::record_view record;
  for (std::vector<storage::event_view> events; batch.knows_retention();) {
    BV_ASSIGN(const bool more, batch.next(record, events));
    if (!more) break;
    if (record.dropped) end = std::max({end, record.previous, batch.index()});
  }
  return end;
}

}  // namespace

struct log_mirror::checked_page {
  std::vector<storage::log_index> indexes;
  storage::event_offset next_offset;
  log_position last;
  std::optional<dropped_range> dropped;
  std::uint64_t reduced = 0;
};

log_mirror::log_mirror(environment around)
    : around_(std::move(around)),
      journal_(*around_.applied_to.store.log),
      rejection_(mirror_starting()),
      shards_(around_.applied_to.stamps.committed().last.size()),
      applied_{{.time = {}, .last = std::vector<storage::log_index>(shards_.size()), .causal = false}},
      applier_(around_.applied_to) {
  shard_logs_.reserve(shards_.size());
  for (storage::shard_id shard{0}; shard.value < shards_.size(); shard = shard.next()) {
    shard_logs_.push_back(std::make_unique<mirrored_shard_log>(*this, shard));
    journal_.listen(shard, *this);
  }
}

log_mirror::~log_mirror() = default;

result<void> log_mirror::readable() const {
  const std::lock_guard lock(mutex_);
  if (!loaded_) return failure(mirror_starting());
  if (applied_.cut.causal && !reseeding_) return {};
  return failure(error{error_kind::unavailable,
                       "region_catching_up",
                       "this node is still copying the primary region's data; retry shortly",
                       {},
                       1000});
}

result<void> log_mirror::health() const {
  if (const std::lock_guard lock(mutex_); failure_)
    return failure(error_kind::unavailable, failure_->code, failure_->message);
  return readable();
}

staleness log_mirror::how_stale(storage::shard_id shard) const {
  const std::lock_guard lock(mutex_);
  return {.leader_known = connected_ && !failure_,
          .batches_behind = shards_[shard.value].staged.index.value - applied_.cut.last[shard.value].value};
}

std::vector<log_position> log_mirror::positions() const {
  std::vector<log_position> positions;
  const std::lock_guard lock(mutex_);
  positions.reserve(shards_.size());
  for (const auto& state : shards_) positions.push_back(state.staged);
  return positions;
}

log_cut log_mirror::applied() const {
  const std::lock_guard lock(mutex_);
  return applied_.cut;
}

mirror_cut log_mirror::applied_with_cursors() const {
  const std::lock_guard lock(mutex_);
  return applied_;
}

result<log_mirror::checked_page> log_mirror::check_page(const std::vector<shared_bytes>& batches) {
  checked_page page;
  page.indexes.reserve(batches.size());
  for (const auto& data : batches) {
    BV_TRY(storage::verify_batch(*data));
    BV_ASSIGN(const auto batch, storage::batch_reader::open(*data));
    if (!page.indexes.empty() && (!batch.follows(page.last.index, page.next_offset) || batch.term() < page.last.term)) {
      return mirror_out_of_order("batch " + std::to_string(batch.index().value) + " does not follow the one before it");
    }
    const auto first = std::max(batch.first_index(), page.last.index.next());
    page.indexes.push_back(batch.index());
    page.last = {batch.index(), batch.term(), batch.written_at()};
    page.next_offset = batch.next_offset();
    BV_ASSIGN(const auto states, replacing_states_end(batch));
    if (states.value == 0) continue;
    page.reduced += batch.index().value - first.value + 1;
    const auto before = page.dropped.value_or(dropped_range{first, states});
    page.dropped = {before.first, std::max(before.states, states)};
  }
  return page;
}

result<void> log_mirror::stage(storage::shard_id shard, std::vector<shared_bytes> batches, handler durable) {
  if (shard.value >= shards_.size() || batches.empty())
    return mirror_out_of_order("a page needs a batch, and a shard below " + std::to_string(shards_.size()));
  BV_ASSIGN(const auto page, check_page(batches));
  const std::lock_guard lock(mutex_);
  if (rejection_) return failure(*rejection_);
  auto& state = shards_[shard.value];
  BV_ASSIGN(const auto first, storage::batch_reader::open(*batches.front()));
  if (!first.follows(state.staged.index, state.next_offset) || first.term() < state.staged.term)
    return mirror_out_of_order("batch " + std::to_string(first.first_index().value) + " of shard " +
                               std::to_string(shard.value) + " does not continue the log, which ends at batch " +
                               std::to_string(state.staged.index.value));
  const auto first_new = std::exchange(state.staged, page.last).index.next();
  state.next_offset = page.next_offset;
  if (page.dropped) {
    const auto before = state.dropped.value_or(dropped_range{std::max(page.dropped->first, first_new), {}});
    state.dropped = {before.first, std::max(before.states, page.dropped->states)};
    reduced_batches_ += page.reduced;
  }
  if (durable) state.waiting.emplace_back(page.last.index, std::move(durable));
  for (std::size_t i = 0; i < batches.size(); ++i) journal_.append(shard, page.indexes[i], std::move(batches[i]));
  return {};
}

result<void> log_mirror::check_cut(const mirror_cut& next) const {
  if (rejection_) return failure(*rejection_);
  if (cuts_.size() == waiting_cuts_max)
    return failure(error_kind::overloaded, "overloaded", "too many cuts are waiting for the disk");
  const auto is_foreign = [this](const auto& cursor) { return cursor.shard.value >= shards_.size(); };
  if (!next.cut.causal || next.cut.last.size() != shards_.size() || std::ranges::any_of(next.cursors, is_foreign))
    return mirror_out_of_order("a cut must be causal, and have " + std::to_string(shards_.size()) + " shards");
  for (std::size_t i = 0; i < shards_.size(); ++i) {
    const auto& state = shards_[i];
    const auto last = next.cut.last[i];
    if (last > state.staged.index)
      return mirror_out_of_order("the cut needs batch " + std::to_string(last.value) + " of shard " +
                                 std::to_string(i) + ", which is not staged");
    if (state.dropped && state.dropped->first <= last && last < state.dropped->states)
      return failure(error_kind::unavailable, "mirror_cut_incomplete",
                     "retention has dropped records of shard " + std::to_string(i) +
                         ", and the cut ends before the states that replace them");
  }
  return {};
}

void log_mirror::commit(mirror_cut next, handler applied) {
  if (!applied) applied = [](const result<void>&) {};
  std::unique_lock lock(mutex_);
  if (auto valid = check_cut(next); !valid) {
    lock.unlock();
    return applied(std::move(valid));
  }
  cuts_.push_back({std::move(next), std::move(applied)});
  around_.schedule({}, [this] { begin_cut(); });
}

void log_mirror::when_applied(entity_key entity, std::uint64_t version, duration timeout, handler done) {
  std::unique_lock lock(mutex_);
  if (const auto why = rejection_) {
    lock.unlock();
    return done(failure(*why));
  }
  // Under the lock, so that it reaches the worker before a stop does.
  around_.schedule({}, [this, timeout, wait = version_wait{std::move(entity), version, std::move(done)}]() mutable {
    add_version_wait(std::move(wait), timeout);
  });
}

void log_mirror::on_durable(storage::shard_id shard, storage::log_index index) {
  around_.schedule({}, [this, shard, index] { note_durable(shard, index); });
}

void log_mirror::on_failed(storage::shard_id, storage::log_index, const error& why) {
  around_.schedule({}, [this, why] {
    journal_failed_ = true;
    fail(why);
    finish_stop();
  });
}

void log_mirror::start(handler started) {
  around_.schedule({}, [this, started = std::move(started)] {
    if (ended_) return;
    cut_handlers_.push_back([started](result<void> outcome) {
      if (outcome || outcome.error().code != "stopping") started(std::move(outcome));
    });
    if (const auto loaded = load(); !loaded) return fail(loaded.error());
    applying_ = true;
    continue_cut();
  });
}

void log_mirror::stop(std::function<void()> stopped) {
  const error why{error_kind::unavailable, "stopping", "the node is stopping"};
  const std::lock_guard lock(mutex_);
  rejection_ = why;
  around_.schedule({}, [this, why, stopped = std::move(stopped)] {
    stopped_ = stopped;
    reject_all(why);
    finish_stop();
  });
}

}  // namespace bv::runtime
