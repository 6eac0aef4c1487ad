// The half of the shard that runs when the journal reports: what is committed takes effect.
#include <algorithm>
#include <iterator>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "runtime/shards/companion_host.hpp"
#include "runtime/shards/shard.hpp"
#include "runtime/tracing/command_spans.hpp"

namespace bv::runtime {

bool shard::sagas_continue_at_append() const { return around_.order || mutated("cluster-continues-at-append"); }

void shard::answer_when_committed(const entity& who, admitted_command& command, result<receipt> answer) {
  const auto& request = command.request;
  const bool at_append = request.responds_at_append && sagas_continue_at_append();
  const bool appended = pipeline_.appended(who.last);
  const bool at_decision = command.own_tenure || (at_append && mutated("saga-answered-at-decision"));
  const bool due = at_decision || (at_append ? appended : pipeline_.committed(who.last));
  if (due || mutated("acknowledge-before-fsync")) return reply(command.answer, std::move(answer), command.admitted);
  if (is_traced(around_.tracing, request)) trace_commit(*around_.tracing, request, command.answer);
  pipeline_.withhold(who.last, withheld_receipt{std::move(command.answer), std::move(answer), command.admitted,
                                                request.deadline, at_append});
  if (!appended) post_seal(request.from.source == origin::saga);
}

bool shard::may_seal() const {
  if (pipeline_.may_seal()) return true;
  return saga_awaits_seal_ && around_.order && around_.order->uncommitted() < around_.bounds.early_batches_max;
}

void shard::seal_when_idle() {
  if (pipeline_.open_is_full() && pipeline_.may_seal()) return seal();
  post_seal(false);
}

/// The seal comes after everything that is in the mailbox now, so the batch includes all of it.
void shard::post_seal(bool is_awaited) {
  saga_awaits_seal_ = saga_awaits_seal_ || is_awaited;
  if (awaited_seal_posted_ || (seal_posted_ && !saga_awaits_seal_)) return;
  auto& posted = saga_awaits_seal_ ? awaited_seal_posted_ : seal_posted_;
  posted = true;
  around_.store.log->expect(+1);
  const auto seal_if_allowed = [this, &posted] {
    posted = false;
    if (!failed_ && may_seal()) seal_and_continue();
    around_.store.log->expect(-1);
  };
  around_.host.post_seal(seal_if_allowed, saga_awaits_seal_);
}

pipelined_batch* shard::append_open_batch() {
  auto* const batch = pipeline_.seal(around_.time.now());
  if (!batch) return nullptr;
  saga_awaits_seal_ = false;
  const auto to_log = [this, batch] { around_.log.append(batch->written.data, batch->written.last_offset.next()); };
  if (!around_.order) {
    to_log();
    return batch;
  }
  around_.order->append({id_, batch->written, take_updates(*batch)}, to_log);
  for (const auto& action : std::exchange(batch->on_release, {})) action({});
  return batch;
}

/// Only between two commands, when the states in memory are those of the batch. The sagas of a batch that is sealed at
/// another moment continue at its commit.
void shard::seal_and_continue() {
  if (!sagas_continue_at_append()) return seal();
  around_.store.log->expect(+1);  // the journal waits for the commands that follow from this batch
  if (auto* const batch = append_open_batch(); batch && !pipeline_.idle()) {  // idle: the append has dropped it
    for (auto& waiting : batch->receipts)
      if (waiting.leaves_at_append && waiting.handler)
        reply(std::exchange(waiting.handler, nullptr), std::move(waiting.answer), waiting.admitted);
    tell_sagas(*batch);
  }
  around_.store.log->expect(-1);
}

void shard::on_durable(storage::log_index index) {
  if (failed_ || not_serving_) return;
  for (auto& batch : pipeline_.take_committed(index)) commit(batch);
  reload_discarded();
  if (!pipeline_.open_is_empty()) seal_when_idle();
  if (live_.exceeds_share() || !loads_.waiting.empty()) free_memory_soon();
  stop_if_idle();
}

std::vector<storage::entity_update> shard::take_updates(pipelined_batch& batch) {
  std::vector<storage::entity_update> updates;
  updates.reserve(batch.touched.size());
  for (auto& touched : batch.touched) {
    if (touched.taken) around_.log.on_snapshot(touched.who->key, *touched.taken);
    updates.push_back({.entity = touched.who->key,
                       .version = touched.version,
                       .index = batch.written.index,
                       .wake_before = touched.wake_before,
                       .wake_after = touched.wake_after,
                       .taken = std::move(touched.taken),
                       .state_at = touched.states ? batch.written.index : storage::log_index{},
                       .same_timer = touched.wake_before == touched.wake_after,
                       .is_first = touched.is_first});
    storage::mark_way(updates.back(), touched.version_before);
  }
  return updates;
}

void shard::commit(pipelined_batch& batch) {
  note_commit(batch);
  if (around_.order) {
    around_.order->commit_through(id_, batch.written.index);
    // Publishing never waits for the disk. A shard whose index is far behind does so here, and delays no other shard.
    if (around_.store.derived->is_backlogged(id_)) around_.store.derived->apply(id_, batch.written.index, {});
  } else {
    around_.store.derived->apply(id_, batch.written.index, take_updates(batch));
    around_.committed.on_committed(id_, std::move(batch.written));
  }

  for (auto* const total : batch.counts) total->add();
  for (auto& waiting : batch.receipts)
    if (waiting.handler) reply(waiting.handler, std::move(waiting.answer), waiting.admitted);
  for (auto& waiting : batch.views)
    if (waiting.handler) reply(waiting.handler, std::move(waiting.answer), waiting.admitted);
  for (const auto& action : batch.on_release) action({});

  for (const auto& touched : batch.touched) {
    touched.who->uncommitted -= touched.records;
    if (touched.wake_after != touched.wake_before && touched.wake_after > timestamp{1})
      wakes_.arm(touched.wake_after, touched.who->key);
    if (touched.who->uncommitted == 0 && !touched.companion_told) tell_companion(*touched.who);
    if (!awaited_.empty()) show_awaited(*touched.who);
  }
  pipeline_.recycle(batch);
  schedule_wake();
}

void shard::tell_companion(entity& who) {
  if (!who.state || who.state->half_evolved || fenced_) return;
  if (!who.acting) {
    if (!spare_services_) spare_services_ = make_services();
    who.acting = who.type->make_companion(who.key, *spare_services_);
    if (who.acting) who.services = std::move(spare_services_);
  }
  if (!who.acting) return;
  if (pipeline_.holds(who)) static_cast<companion_host&>(*who.services).depend_on_decisions();
  who.acting->committed(*who.state, who.version);
  update_size(who);
}

void shard::on_failed(const error& why) {
  if (failed_) return;
  failed_ = why;
  if (around_.order) around_.order->fail(why);
  around_.committed.on_write_failed(id_);
  around_.notes({note_level::error, "shard " + std::to_string(id_.value) + " rejects writes: " + describe(why)});
  drop_uncommitted(why);  // what is on disk is recovered at the next view
  start_loads();
  stop_if_idle();
}

/// And all entities: their state holds what may never be committed.
void shard::drop_uncommitted(const error& why) {
  for (auto& batch : pipeline_.take_all()) fail(batch, why);
  end_lines(why);
  reload_discarded();
  sweep_.reset();
  if (mutated("step-down-keeps-entities")) return;
  live_.clear();
  report_live_entities();
}

void shard::step_down(const error& why) {
  not_serving_ = why;
  ++tenure_;
  loads_ = {};
  around_.committed.on_led(id_, false);
  // A command that waits for the read models or a remote handler has had no effect, and a hand-over does not wait for
  // it. The gateway passes it to the next leader. Sagas and timers send their commands again themselves.
  const auto resubmit = [this](admitted_command& command) {
    auto& request = command.request;
    if (request.from.principal.empty() && request.from.source != origin::node) return false;
    request.taken_in = command.taken_in;  // a temporary rejection of another copy still applies to this one
    around_.measured.in_flight.add(-1);   // the gateway admits it again
    around_.entities.ask(std::move(request), std::move(command.answer));
    return true;
  };
  if (!around_.log.alone() && !mutated("hand-over-fails-waiting-commands")) {
    for (auto entry = undecided_.begin(); entry != undecided_.end();)
      entry = resubmit(entry->second) ? undecided_.erase(entry) : std::next(entry);
    for (auto& [who, line] : lines_)
      for (auto& request : std::exchange(line.waiting, {})) {
        auto* const command = std::get_if<admitted_command>(&request);
        if (!command || !resubmit(*command)) line.waiting.push_back(std::move(request));
      }
  }
  drop_uncommitted(why);
  end_waits(why);
  if (!mutated("new-leader-has-no-timers")) wakes_.clear();
  std::vector<entity_key> waiting;
  for (const auto& [who, _] : recovering_) waiting.push_back(who);
  std::ranges::sort(waiting);  // so that the same run has the same answers
  for (const auto& who : waiting) {
    auto requests = recovering_.extract(who);
    for (auto& request : requests.mapped()) refuse(who, request, why);
  }
  stop_if_idle();
}

void shard::fence(const error& why) {
  fenced_ = why;
  around_.committed.on_led(id_, false);
  for (auto* const who : live_.by_use()) {
    who->acting.reset();
    if (mutated("fence-keeps-callbacks")) continue;
    who->services.reset();  // drops the companion's pending responses and timers
  }
}

result<void> shard::begin_after(storage::log_index through) {
  return report_begin(*around_.store.log, around_.committed, id_, through);
}

result<void> shard::take_in(storage::log_index index, shared_bytes batch, taken_snapshots snapshots) {
  if (fenced_) {
    // A rejoin removes the control batches after the cut, and must rebuild a derived store whose mark has passed them.
    BV_ASSIGN(const auto head, storage::batch_reader::open(*batch));
    if (head.is_control()) {
      const storage::event_offset last_offset{head.first_offset().value - 1};
      around_.committed.on_committed(id_, {index, head.first_offset(), last_offset, std::move(batch), {}});
      return {};
    }
  }
  return take_in_batch(*around_.store.derived, around_.committed, {id_, index, std::move(batch), std::move(snapshots)});
}

void shard::fail(pipelined_batch& batch, const error& why) {
  const bool as_done = not_serving_ && mutated("deposed-leader-acknowledges");
  for (auto& waiting : batch.receipts) {
    if (!waiting.handler) continue;
    around_.measured.commands_unavailable.add();
    reply(waiting.handler, as_done ? std::move(waiting.answer) : result<receipt>(failure(why)), waiting.admitted);
  }
  for (auto& waiting : batch.views)
    if (waiting.handler) reply(waiting.handler, failure(why), waiting.admitted);
  for (const auto& action : batch.on_release) action(failure(why));
}

void shard::time_out_withheld(timestamp now) {
  const error late{mutated("late-answer-is-refusal") ? error_kind::conflict : error_kind::timeout, "deadline_passed",
                   "not written before the deadline; retrying with the same command id is safe"};
  pipeline_.for_each([&](pipelined_batch& batch) {
    for (auto& waiting : batch.receipts)
      if (waiting.handler && waiting.deadline <= now) {
        around_.measured.commands_timed_out.add();
        reply(std::exchange(waiting.handler, nullptr), failure(late), waiting.admitted);
      }
    for (auto& waiting : batch.views)
      if (waiting.handler && waiting.deadline <= now)
        reply(std::exchange(waiting.handler, nullptr), failure(late), waiting.admitted);
  });
}

}  // namespace bv::runtime
