#include "runtime/shards/shard.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "runtime/entities/decided_events.hpp"
#include "runtime/entities/deletion.hpp"
#include "runtime/entities/noted_facts.hpp"
#include "runtime/refusal.hpp"
#include "runtime/tracing/command_spans.hpp"

namespace bv::runtime {
namespace {

error starting_error() {
  return {error_kind::unavailable, "starting", "the node is starting; retry with the same command id", {}, 1000};
}

error deadline_error() {
  return {error_kind::timeout, "deadline_passed",
          "no response before the deadline; it is safe to retry a read, or a command with the same command id"};
}

std::vector<bytes> payloads_of(const std::vector<encoded_event>& events) {
  std::vector<bytes> payloads;
  payloads.reserve(events.size());
  std::size_t size_bytes = 0;
  for (const auto& event : events) {
    size_bytes += event.payload.size();
    if (size_bytes > receipt_payloads_size_bytes_max) return {};
    payloads.push_back(event.payload);
  }
  return payloads;
}

}  // namespace

error shard::stopping_error() {
  return {error_kind::unavailable, "stopping", "the node is stopping; retry with the same command id", {}, 1000};
}

shard::shard(storage::shard_id id, std::uint64_t seed, environment around)
    : id_(id),
      around_(around),
      random_(seed),
      pipeline_(around.log, around_.bounds, around_.measured,
                [this](timestamp now) { return around_.committed.on_sealed(id_, now); }),
      wakes_(*around.store.derived, id),
      remote_(around.bounds, around.notes),
      committed_reads_(id, {.store = around.store,
                            .time = around.time,
                            .host = around.host,
                            .bounds = around.bounds,
                            .remote = &remote_}),
      not_serving_(starting_error()) {
  for (const auto& [name, type] : around_.types) remote_.add(name, *type);
}

shard::~shard() = default;

const aggregate_type* shard::type_of(const entity_key& who) const {
  const auto found = around_.types.find(who.type());
  return found == around_.types.end() ? nullptr : found->second.get();
}

void shard::deliver(admitted_command&& command) {
  if (command.own_tenure && command.own_tenure != tenure_) {
    around_.measured.in_flight.add(-1);  // its sender is gone, and its cause may be lost
    return;
  }
  if (may_have_uncommitted_cause(command) && serving() && remote_.of(command.request.entity))
    return deliver_after_barrier(std::move(command));
  const auto& request = command.request;
  const auto now = around_.time.now();
  note_hand_over(command, now);
  if (!command.facts_current && !command.fetched && is_traced(around_.tracing, request))
    trace_command(*around_.tracing, type_of(request.entity)->contract(),
                  {command.admitted, id_, command.forwarded, &around_.measured.command_us}, command.request,
                  command.answer);
  if (stopping_) return reply(command.answer, failure(stopping_error()), command.admitted);
  if (mutated("served-while-starting") && not_serving_ && around_.log.alone())
    command.facts_current = true;
  else if (not_serving_)
    return reply(command.answer, failure(*not_serving_), command.admitted);
  if (failed_) return reply(command.answer, failure(*failed_), command.admitted);
  if (request.deadline <= now) {
    const auto warning = "shard " + std::to_string(id_.value) + ": a command for the aggregate '" +
                         std::string(request.entity.type()) +
                         "' expired before it could run; look for slow handlers, and for a hot entity or placement key";
    limited_notes_.write({note_level::warning, warning}, now);
    return reply(command.answer, failure(deadline_error()), command.admitted);
  }
  if (const auto* remote = remote_.of(request.entity); remote && !admit_remote(*remote, command)) return;
  if (auto* who = live_.find(request.entity)) return execute(*who, std::move(command));
  auto who = request.entity;
  stash(std::move(who), std::move(command));
}

void shard::deliver(admitted_view view) {
  const bool stale = view.request.wanted == consistency::stale;
  const auto now = around_.time.now();
  note_hand_over(view, now);
  if (stopping_) return reply(view.answer, failure(stopping_error()), view.admitted);
  if (not_serving_ && (!stale || around_.log.alone())) return reply(view.answer, failure(*not_serving_), view.admitted);
  if (view.request.deadline <= now) return reply(view.answer, failure(deadline_error()), view.admitted);
  if (const auto* remote = remote_.of(view.request.entity); remote && !admit_remote(*remote, view)) return;
  if (stale) return look_at_committed(std::move(view));
  if (around_.log.alone()) return look(std::move(view));
  // Before the state is looked at: what is committed elsewhere by then is then in it.
  confirm([this, view = std::make_shared<admitted_view>(std::move(view))](const result<void>& sure) {
    if (!sure) return reply(view->answer, failure(sure.error()), view->admitted);
    look(std::move(*view));
  });
}

void shard::confirm(std::function<void(const result<void>&)> then) {
  ++confirming_;
  around_.log.confirm([this, then = std::move(then)](const result<void>& sure) {
    --confirming_;
    then(sure);
    stop_if_idle();
  });
}

void shard::look(admitted_view view) {
  if (not_serving_) return reply(view.answer, failure(*not_serving_), view.admitted);
  if (auto* who = live_.find(view.request.entity)) return execute(*who, std::move(view));
  if (mutated("stale-read-during-recovery") && recovering_.contains(view.request.entity)) {
    const auto& type = *type_of(view.request.entity);
    return reply(view.answer, entity_view{.version = 0, .state = type.encode(*type.create())}, view.admitted);
  }
  auto who = view.request.entity;
  stash(std::move(who), std::move(view));
}

void shard::look_at_committed(admitted_view view) {
  around_.measured.views.add();
  const auto& key = view.request.entity;
  // What is in memory may hold what is never committed; the store holds nothing else.
  const auto* const who = live_.find(key);
  if (who && (who->uncommitted == 0 || mutated("stale-view-before-commit"))) {
    auto seen = view_of_entity(*who);
    seen.stale = around_.log.how_stale();
    return reply(view.answer, std::move(seen), view.admitted);
  }
  const auto* const type = type_of(key);
  BV_ASSERT(type, "an entity of an unknown type got past the router");
  committed_reads_.read(
      {key, type, view.request.deadline,
       [this, key, answer = std::move(view.answer), admitted = view.admitted](result<entity_view> seen) {
         if (seen) seen->stale = around_.log.how_stale();
         if (!seen && seen.error().kind == error_kind::internal && !remote_.of(key)) {
           note_failure(key, "recovery", seen.error());
           hide_exception_text(seen.error());
         }
         reply(answer, std::move(seen), admitted);
         stop_if_idle();
       }});
}

void shard::stash(entity_key who, stashed what) {
  const auto* const type = type_of(who);
  BV_ASSERT(type, "an entity of an unknown type got past the router");
  if (const auto line = lines_.find(who); line != lines_.end()) return line->second.waiting.push_back(std::move(what));
  if (!recovering_.contains(who) && around_.store.derived->certainly_absent(id_, who))
    return make_live(std::move(who), *type, {.state = type->create()}, {&what, 1});
  auto [waiting, first] = recovering_.try_emplace(who);
  if (first || !mutated("stashed-command-forgotten")) waiting->second.push_back(std::move(what));
  if (!first) return;
  loads_.waiting.push_back(std::move(who));
  start_loads();
}

void shard::with_entity(const entity_key& who, entity_task task) {
  if (auto* live = live_.find(who)) return task(live);
  stash(who, std::move(task));
}

void shard::refuse(const entity_key& who, stashed& what, const error& why) {
  if (auto* command = std::get_if<admitted_command>(&what))
    reply(command->answer, failure(why), command->admitted);
  else if (auto* view = std::get_if<admitted_view>(&what))
    reply(view->answer, failure(why), view->admitted);
  else if (auto* task = std::get_if<entity_task>(&what))
    (*task)(failure(why));
  else
    wake_after_failure(who, why);
}

void shard::host_entity(const entity_key& who, result<recovered_entity> found) {
  auto waiting = recovering_.extract(who);
  BV_ASSERT(!waiting.empty(), "an entity was recovered that nobody waits for");
  if (!found) {
    note_failure(who, "recovery", found.error());
    hide_exception_text(found.error());
    for (auto& request : waiting.mapped()) refuse(who, request, found.error());
    return stop_if_idle();
  }
  if (const auto* remote = remote_.of(who); remote && remote_type::behind(*found->state)) {
    ask_to_evolve(who, *remote, std::move(waiting.mapped()), *std::move(found));
    return stop_if_idle();
  }
  make_live(std::move(waiting.key()), *type_of(who), *std::move(found), waiting.mapped());
}

void shard::make_live(entity_key who, const aggregate_type& type, recovered_entity found, std::span<stashed> waiting) {
  if (has_expired(who, found.last)) found = {.state = type.create()};
  found.remembered.forget_client_keys_before(keys_expired_before_);
  auto made = std::make_unique<entity>();
  made->type = &type;
  made->type_tag = event_kinds::tag_of(who.type());
  made->key = std::move(who);
  made->state = std::move(found.state);
  made->remembered = std::move(found.remembered);
  made->deleted = found.deleted;
  made->version = found.version;
  made->last = found.last;
  made->wake_registered = found.wake_registered;
  made->events_since_snapshot = found.events_since_snapshot;
  made->batches_since_snapshot = found.batches_since_snapshot;
  made->bytes_since_snapshot = found.bytes_since_snapshot;
  made->snapshot_size_bytes = found.snapshot_size_bytes;
  const auto now = around_.time.now();
  auto& live = live_.insert(std::move(made), now);
  around_.measured.entities_loaded.add();
  update_size(live);
  keep_ticking();
  if (live.version > 0) tell_companion(live);

  const bool too_many = live_.size() > around_.bounds.live_entities_per_shard_max;
  for (auto& request : waiting) {
    if (mutated("passivation-drops-pending-command") && too_many) break;
    if (live.state->half_evolved) {
      stash(live.key, std::move(request));  // an earlier request made the shard discard it
    } else if (auto* command = std::get_if<admitted_command>(&request)) {
      // Not deliver(): what was accepted before a stop is finished. The deadline still counts.
      if (failed_)
        reply(command->answer, failure(*failed_), command->admitted);
      else if (command->request.deadline <= now)
        reply(command->answer, failure(deadline_error()), command->admitted);
      else
        execute(live, std::move(*command));
    } else if (auto* view = std::get_if<admitted_view>(&request)) {
      execute(live, std::move(*view));
    } else if (auto* task = std::get_if<entity_task>(&request)) {
      (*task)(&live);
    } else {
      check_wake(live);
      // It may have been put off to a time that is nearer than what wake_due() knew of.
      if (!mutated("wake-up-put-off-too-far")) schedule_wake();
    }
  }
  if (too_many || live_.exceeds_share()) passivate_idle(now);
  stop_if_idle();
}

void shard::execute(entity& who, admitted_command&& command) {
  if (fenced_) return reply(command.answer, failure(*fenced_), command.admitted);
  const auto& request = command.request;
  const auto now = around_.time.now();
  live_.used(who, now);
  const auto id = request.command_id.empty() ? hash128_value{} : hash128(request.command_id);
  const auto body_hash = body_hash_of(request.command);
  if (answered_before(who, command, id, body_hash)) return who.chains.extend(request.link);
  // Not stored, because every retry gets the same response.
  if (who.deleted) {
    around_.measured.commands_rejected.add();
    return answer_unwritten(who, command, failure(entity_deleted(who.key)));
  }
  const auto* const remote = remote_.of(who.key);
  if (remote && lines_.contains(who.key)) return lines_.at(who.key).waiting.push_back(std::move(command));
  if (!who.chains.allows(request.link)) return reply(command.answer, failure(out_of_order()), command.admitted);
  void_other(who, command);
  if (request.expected_version && *request.expected_version != who.version)
    return answer_unwritten(who, command,
                            failure(error_kind::precondition_failed, "version_mismatch",
                                    "the current version is " + std::to_string(who.version) + ", not " +
                                        std::to_string(*request.expected_version),
                                    "expectedVersion"));
  if (remote) return ask_to_decide(who, *remote, std::move(command));

  const noted_facts known(around_.known);
  auto events = run_rules(who, command, known, now);
  if (!events && command.fetched && events.error().code == "rows_pending")
    return decide_when_fetched(std::move(command));
  if (!events && needs_worker(who, events.error())) return postpone(std::move(command));
  note_decision(who, events, now);
  if (!events) {
    const bool rests_on_facts = known.looked_up() && is_refusal(events.error().kind);
    if (rests_on_facts && !command.facts_current && !mutated("refused-by-stale-facts")) {
      if (stopping_)
        return reply(command.answer, failure(stopping_error()), command.admitted);  // nobody waits here any more
      return decide_when_current(std::move(command));
    }
    return reject(who, command, id, body_hash,
                  rests_on_facts ? for_now(failure(events.error())) : failure(events.error()));
  }
  accept(who, command, id, body_hash, *events);
  events->clear();
  if (events->capacity() <= spare_events_max) spare_events_ = *std::move(events);
}

void shard::reject(entity& who, admitted_command& command, hash128_value id, std::uint64_t body_hash,
                   result<receipt> answer) {
  around_.measured.commands_rejected.add();
  const auto& request = command.request;
  // What breaks the contract breaks it again at every retry: not worth a place in the journal.
  const auto kind = answer.error().kind;
  // Any user can address any saga, and must not be able to evict the command IDs that it remembers.
  const bool is_foreign_signal = kind == error_kind::forbidden && who.key.type() == "saga";
  const bool stands = is_refusal(kind) && kind != error_kind::invalid && !is_foreign_signal &&
                      !request.command_id.starts_with(own_id_prefix) && !mutated("rejection-not-remembered");
  if (id == hash128_value{} || !stands) return answer_unwritten(who, command, std::move(answer));
  // The system itself, a saga first of all, acts on a refusal: for it each is final under its id.
  auto kept = answer;
  if (request.from.principal.empty() || request.rejection_is_final) kept.error().retry_after_ms = 0;
  record(who, command, id, body_hash, {}, kept);
  if (passes(kept.error())) note_when_told(who, command, id);
  answer_when_committed(who, command, std::move(answer));
}

void shard::accept(entity& who, admitted_command& command, hash128_value id, std::uint64_t body_hash,
                   const std::vector<encoded_event>& events) {
  around_.measured.commands_accepted.add();
  around_.measured.events.add(events.size());
  result<receipt> answer;
  auto& done = *answer;
  done.version = who.version + events.size();
  done.events.reserve(events.size());
  for (const auto& event : events) done.events.push_back(event.ordinal);
  if (command.request.wants_events) done.payloads = payloads_of(events);
  if (events.empty() && id == hash128_value{}) return answer_unwritten(who, command, std::move(answer));
  record(who, command, id, body_hash, events, answer);
  answer_when_committed(who, command, std::move(answer));
}

void shard::answer_unwritten(const entity& who, admitted_command& command, result<receipt> answer) {
  if (around_.log.alone()) return answer_when_committed(who, command, std::move(answer));
  // Both must be: that nobody else leads, and that what the answer rests on is committed.
  command.answer = [this, handler = std::move(command.answer)](result<receipt> said) {
    confirm(
        [handler, said = std::move(said)](const result<void>& sure) { handler(sure ? said : failure(sure.error())); });
  };
  answer_when_committed(who, command, std::move(answer));
}

void shard::execute(entity& who, admitted_view view) {
  if (must_wait(who, view.request)) {
    if (stopping_) return reply(view.answer, failure(stopping_error()), view.admitted);
    return await_version(std::move(view));
  }
  // Without room for its own copy of the state, it is executed again after the entity's next commit.
  const bool holds_state = !pipeline_.committed(who.last) && !view.request.without_state;
  if (holds_state && !stopping_ && !pipeline_.has_room_for_view()) return await_version(std::move(view));
  live_.used(who, around_.time.now());
  around_.measured.views.add();
  auto answer = view.request.without_state ? view_without_state(who) : view_of_entity(who);
  if (pipeline_.committed(who.last) || mutated("view-before-commit"))
    return reply(view.answer, std::move(answer), view.admitted);
  pipeline_.withhold(who.last,
                     withheld_view{std::move(view.answer), std::move(answer), view.admitted, view.request.deadline});
}

void shard::reply(const receipt_handler& handler, result<receipt> answer, timestamp admitted) {
  const auto took = around_.time.now() - admitted;
  around_.measured.command_us.observe(static_cast<std::uint64_t>(std::max<std::int64_t>(0, took.count() / 1000)));
  around_.measured.in_flight.add(-1);
  handler(std::move(answer));
}

void shard::reply(const view_handler& handler, result<entity_view> answer, timestamp) {
  around_.measured.in_flight.add(-1);
  handler(std::move(answer));
}

void shard::stop(std::function<void()> stopped) {
  BV_ASSERT(!stopping_, "a shard is stopped once");
  stopping_ = true;
  stopped_ = std::move(stopped);
  end_waits(stopping_error());
  end_lines(stopping_error());
  seal();
  stop_if_idle();
}

bool shard::idle() const {
  const bool sure = confirming_ == 0 || mutated("stop-forgets-reads");
  return pipeline_.idle() && recovering_.empty() && sure;
}

void shard::stop_if_idle() {
  if (!stopping_ || !stopped_ || !idle() || !committed_reads_.idle() || scans_ > 0) return;
  live_.clear();
  std::exchange(stopped_, nullptr)();
}

}  // namespace bv::runtime
