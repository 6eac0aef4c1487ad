#include "sagas/engine/reaction.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <utility>

#include "base/assert.hpp"
#include "base/hash.hpp"
#include "base/mutation.hpp"
#include "base/schema/sagas/saga.hpp"
#include "base/signature.hpp"
#include "runtime/entities/upcast.hpp"
#include "runtime/user_code.hpp"
#include "sagas/engine/dead_letter.hpp"
#include "sagas/engine/engine.hpp"
#include "sagas/engine/reaction_conditions.hpp"
#include "sagas/engine/resilience/pacing_gateway.hpp"
#include "sagas/engine/step_run.hpp"

namespace bv::sagas {
namespace {

/// Calls `done` when as many answers have come as were announced; with the first failure, if there was one.
class gathering {
 public:
  gathering(std::size_t answers, std::function<void(result<void>)> done) : left_(answers), done_(std::move(done)) {}

  void answered(result<void> outcome) {
    {
      const std::scoped_lock lock(mutex_);
      if (!outcome && outcome_) outcome_ = std::move(outcome);
      if (--left_ > 0) return;
    }
    done_(outcome_);
  }

 private:
  std::mutex mutex_;
  std::size_t left_;
  result<void> outcome_;
  std::function<void(result<void>)> done_;
};

/// Each reaction to an event may have one call in flight. A domain's reactions share this many further calls, which
/// leaves most of a shard's queue to other requests.
constexpr int shared_calls_max = 256;

/// Sends the calls of one reaction to one event, in order and within that bound. A failure does not stop later calls.
/// Threads: any.
class call_queue : public std::enable_shared_from_this<call_queue> {
 public:
  using sender = std::function<void(std::size_t number, completion)>;

  call_queue(std::size_t count, std::shared_ptr<std::atomic<int>> shared_calls, sender send, completion done)
      : count_(count), shared_calls_(std::move(shared_calls)), send_(std::move(send)), all_(count, std::move(done)) {}
  call_queue(const call_queue&) = delete;
  call_queue& operator=(const call_queue&) = delete;
  ~call_queue() {
    if (in_flight_ > 1) *shared_calls_ -= in_flight_ - 1;  // the gateway has dropped these calls
  }

  void send_more() {
    std::unique_lock lock(mutex_);
    // A call can finish before `send_` returns. The running loop then continues, so the stack does not grow.
    if (std::exchange(sending_, true)) return;
    while (next_ < count_ && (in_flight_ == 0 || take_shared_call())) {
      ++in_flight_;
      const auto number = next_++;
      lock.unlock();
      send_(number, std::bind_front(&call_queue::on_finished, shared_from_this()));
      lock.lock();
    }
    sending_ = false;
  }

 private:
  bool take_shared_call() {
    if (++*shared_calls_ <= shared_calls_max) return true;
    --*shared_calls_;
    return false;
  }

  void on_finished(result<void> outcome) {
    {
      const std::scoped_lock lock(mutex_);
      if (--in_flight_ > 0) --*shared_calls_;
    }
    all_.answered(std::move(outcome));
    send_more();
  }

  const std::size_t count_;
  const std::shared_ptr<std::atomic<int>> shared_calls_;
  const sender send_;
  gathering all_;
  std::mutex mutex_;
  std::size_t next_ = 0;
  int in_flight_ = 0;
  bool sending_ = false;
};

std::string reaction_source(const std::string& domain, const std::string& name) {
  return "reaction." + domain + "." + name;
}

std::string place_of_call(const runtime::logged_event& event, std::size_t number) {
  constexpr std::size_t usual_suffix_size = 16;
  std::string place;
  place.reserve(event.entity.text().size() + usual_suffix_size);
  place.append(event.entity.text()).append("/").append(std::to_string(event.version));
  place.append("/").append(std::to_string(number));
  return place;
}

result<entity_key> target_of_call(const call& asked, std::string_view tenant) {
  return asked.to == call::target::saga ? entity_key::make(tenant, saga_type_name, saga_id(asked.name, asked.id))
                                        : entity_key::make(tenant, asked.name, asked.id);
}

runtime::command_request request_of_call(const call& asked, entity_key target, std::string command_id,
                                         runtime::caller from, std::string_view default_owner) {
  runtime::command_request request;
  request.entity = std::move(target);
  request.command_id = std::move(command_id);
  request.from = std::move(from);
  if (asked.to == call::target::entity) {
    request.command = asked.body;
    request.value = asked.value;
    return request;
  }
  BV_ASSERT(asked.to == call::target::saga, "outside of a saga, only commands and starts of sagas have a meaning");
  auto start = start_command(
      asked,
      {.trace = request.from.trace, .correlation = request.from.correlation, .owner = std::string(default_owner)});
  request.command = run::contract::encode(start);
  request.value = decoded_value(std::move(start), request.command);
  return request;
}

/// The request for a call that user code returned. `place` identifies the call among all of the reaction.
result<runtime::command_request> checked_request(const reaction& rule, const call& asked, const std::string& place,
                                                 const runtime::logged_event& event) {
  if (asked.to != call::target::entity && asked.to != call::target::saga)
    return failure(
        error_kind::internal, "handler_failed",
        "a reaction can only send commands and start sagas; start a saga that makes the call to '" + asked.name + "'");
  if (asked.fault) return failure(*asked.fault);
  auto key = target_of_call(asked, event.entity.tenant());
  if (!key) return failure(key.error().kind, key.error().code, key.error().message, asked.name + " '" + asked.id + "'");
  return request_of_call(
      asked, *std::move(key), rule.name + ":" + to_hex(hash128(place)),
      {.principal = {}, .trace = event.trace, .correlation = event.correlation, .source = runtime::origin::saga},
      signature::of(event.principal).principal);
}

/// The same request as a call of a dead letter's step. Starting a saga this way does not wait for its end.
call redriven_call(const reaction& rule, const call& asked, const std::string& place,
                   const runtime::logged_event& event) {
  auto request = checked_request(rule, asked, place, event);
  if (!request) return failed_call(request.error());
  call made{call::target::entity, std::string(request->entity.type()), std::string(request->entity.id()),
            std::move(request->command)};
  made.command_id = std::move(request->command_id);
  if (asked.otherwise)
    made.otherwise = std::make_shared<const call>(redriven_call(rule, *asked.otherwise, place + "/otherwise", event));
  return made;
}

/// Runs the reaction's current code on the stored event. `namesakes`: the domain's reactions of that name.
calls redrive(const std::vector<reaction>& namesakes,
              const std::vector<std::shared_ptr<const runtime::aggregate_type>>& types, const dead_letter& letter) {
  auto event = letter.event;
  for (const auto& type : types)
    if (type->contract().name() == event.entity.type())
      if (auto upcast = runtime::upcast_event(*type, event.ordinal, event.payload); !upcast)
        return {failed_call(upcast.error())};
  std::size_t index = 0;
  for (const auto& rule : namesakes) {
    if (rule.type != event.entity.type() || rule.ordinal != event.ordinal || index++ != letter.namesake) continue;
    const auto asked = rule.respond(event, letter.state);
    if (!asked)
      return {failed_call({error_kind::internal, asked.error().code, asked.error().message, asked.error().context})};
    calls made;
    for (std::size_t number = 0; number < asked->size(); ++number)
      if (letter.call_number.value_or(number) == number)
        made.emplace_back(redriven_call(rule, (*asked)[number], place_of_call(event, number), event));
    return made;
  }
  return {failed_call({error_kind::internal, "saga_definition_unknown",
                       "the reaction no longer handles this event; restore it, or discard the dead letter"})};
}

class reactions final : public runtime::event_handler {
 public:
  reactions(std::string name, std::vector<reaction> all, runtime::note_handler notes, reaction_options options)
      : name_(std::move(name)),
        options_(std::move(options)),
        notes_(notes ? std::move(notes) : [](const runtime::note&) {}) {
    rules_.one_by_one = std::ranges::any_of(all, &reaction::needs_entity_order);
    rules_.begins_at_append = true;
    rules_.catches_up = options_.catches_up;
    for (auto& one : all) by_event_[{one.type, one.ordinal}].push_back(std::move(one));
  }

  std::string name() const override { return name_; }
  runtime::follow_rules rules() const override { return rules_; }
  bool replays_history() const override { return options_.replays_history; }
  std::optional<std::vector<std::string>> optional_types() const override { return options_.optional_types; }
  void attach(const runtime::handler_host& host) override { conditions_.attach(host); }

  std::vector<runtime::event_interest> interests() const override {
    std::vector<runtime::event_interest> found;
    for (const auto& [event, _] : by_event_) {
      if (found.empty() || found.back().type != event.first) found.push_back({event.first});
      found.back().ordinals.push_back(event.second);
    }
    return found;
  }

  void handle(const runtime::logged_event& event, runtime::gateway& entities,
              std::function<void(result<void>)> done) override {
    const auto found = by_event_.find({std::string(event.entity.type()), event.ordinal});
    if (found == by_event_.end()) return done({});
    const auto& rules = found->second;
    if (rules.size() == 1) return invoke(rules.front(), 0, event, entities, std::move(done));
    const auto all = std::make_shared<gathering>(rules.size(), std::move(done));
    const auto paced = std::make_shared<pacing_gateway>(entities);
    for (auto rule = rules.begin(); rule != rules.end(); ++rule) {
      const auto namesake =
          static_cast<std::size_t>(std::ranges::count(rules.begin(), rule, rule->name, &reaction::name));
      invoke(*rule, namesake, event, *paced, [all](result<void> outcome) { all->answered(std::move(outcome)); });
    }
  }

  /// Each reaction to the event gets a dead letter: see respond().
  void handle_unconverted(const runtime::logged_event& event, runtime::gateway& entities,
                          const completion& done) override {
    handle(event, entities, done);
  }

 private:
  /// One reaction applied to one event.
  struct invocation {
    const reaction& rule;
    std::size_t namesake;
    runtime::logged_event event;
    bytes state;
    runtime::gateway& entities;
  };
  struct pending_call {
    std::shared_ptr<const invocation> job;
    std::size_t number;
    std::string place;
    call asked;
    completion done;
    bool with_command_id = true;
    std::optional<call::named_signal> deferred_signal = {};  ///< needs a command id, so it follows the start
  };

  void invoke(const reaction& rule, std::size_t namesake, const runtime::logged_event& event,
              runtime::gateway& entities, completion finished) {
    if (rule.condition && conditions_.can_skip(rule, event, entities)) return finished({});
    const auto job = std::make_shared<invocation>(invocation{rule, namesake, event, {}, entities});
    if (!rule.needs_state) return respond(job, std::move(finished));
    entities.view({.entity = event.entity}, [this, job, finished](result<runtime::entity_view> seen) {
      if (!seen && !needs_operator(seen.error())) return finished(failure(seen.error()));
      if (!seen) return park(*job, {.event = job->event, .fault = seen.error(), .blocking = true}, finished);
      job->state = std::move(seen->state);
      respond(job, finished);
    });
  }

  void respond(std::shared_ptr<const invocation> job, completion finished) const {
    if (const auto& fault = job->event.upcast_fault) return park(*job, {job->event, *fault}, finished);
    const auto title = [&] { return "reaction " + job->rule.name + " on " + job->event.entity.text(); };
    auto asked = runtime::run_user_code(title, [&] { return job->rule.respond(job->event, job->state); });
    if (!asked) return park(*job, {job->event, asked.error()}, finished);
    if (asked->empty()) return finished({});
    const auto count = asked->size();
    std::shared_ptr<pacing_gateway> paced;
    if (count > 1) {
      paced = std::make_shared<pacing_gateway>(job->entities);
      job = std::make_shared<invocation>(invocation{job->rule, job->namesake, job->event, job->state, *paced});
    }
    auto send_call = [this, job, unsent = *std::move(asked)](std::size_t number, completion done) mutable {
      send({job, number, place_of_call(job->event, number), std::move(unsent[number]), std::move(done)});
    };
    if (count == 1) return send_call(0, std::move(finished));
    std::make_shared<call_queue>(count, shared_calls_, std::move(send_call), std::move(finished))->send_more();
  }

  void send(pending_call pending) const {
    const auto job = pending.job;
    auto request = checked_request(job->rule, pending.asked, pending.place, job->event);
    if (!request) return on_failure(std::move(pending), request.error());
    if (!pending.with_command_id) request->command_id.clear();
    // The response moves the cursor, so it has to wait for the commit.
    if (mutated("reaction-answered-at-append")) request->responds_at_append = true;
    job->entities.ask(*std::move(request),
                      [this, pending = std::move(pending)](const result<runtime::receipt>& outcome) {
                        if (pending.deferred_signal && (outcome || outcome.error().code == "saga_exists"))
                          return send_deferred_signal(pending);
                        outcome ? pending.done({}) : on_failure(pending, outcome.error());
                      });
  }

  void send_deferred_signal(pending_call pending) const {
    pending.asked.signal = std::exchange(pending.deferred_signal, std::nullopt);
    pending.place += "/signal";
    pending.with_command_id = true;
    send(std::move(pending));
  }

  void on_failure(pending_call pending, const error& fault) const {
    const auto& job = *pending.job;
    const bool leader_is_older = fault.code == "unknown_member" && pending.asked.to == call::target::saga;
    if (!needs_operator(fault) || leader_is_older) return pending.done(failure(fault));
    if (fault.code == "saga_definition_unknown" && options_.known_sagas.contains(pending.asked.name)) {
      // A rolling deployment has not reached the saga's shard yet. The rejection is now stored under the command id,
      // but a start is idempotent without one.
      if (!std::exchange(pending.with_command_id, false)) return pending.done(failure(fault));
      pending.deferred_signal = std::exchange(pending.asked.signal, std::nullopt);
      return send(std::move(pending));
    }
    // The event was redelivered after the state or the code changed: this call has been made already.
    const bool redelivered = fault.code == "command_id_reused" && job.namesake == 0;
    const auto fallback = pending.asked.otherwise;
    // Releases encode a start differently. Without its command ID, the same start succeeds or is rejected as before.
    const bool is_plain_start = pending.asked.to == call::target::saga && !pending.asked.signal;
    if (fault.code == "command_id_reused" && is_plain_start && (fallback || !redelivered) &&
        std::exchange(pending.with_command_id, false))
      return send(std::move(pending));
    if (fallback && is_refusal(fault.kind) && !redelivered)
      return send({pending.job, pending.number, pending.place + "/otherwise", *fallback, pending.done});
    if (!redelivered && !job.rule.ignored_rejections.contains(fault.code))
      return park(job, {.event = job.event, .fault = fault, .call_number = pending.number}, pending.done);
    notes_({runtime::note_level::info, "reaction '" + job.rule.name + "' ignores a rejection: " + describe(fault),
            job.event.entity.text(), job.event.trace, job.event.correlation});
    pending.done({});
  }

  void park(const invocation& job, dead_letter letter, const completion& done) const {
    letter.state = job.state;
    letter.namesake = job.namesake;
    record_dead_letter(reaction_source(name_, job.rule.name), std::move(letter), job.entities, notes_, done);
  }

  const std::string name_;
  const reaction_options options_;
  const runtime::note_handler notes_;
  const std::shared_ptr<std::atomic<int>> shared_calls_ = std::make_shared<std::atomic<int>>(0);  ///< in flight
  runtime::follow_rules rules_;
  reaction_conditions conditions_;
  std::map<std::pair<std::string, std::uint16_t>, std::vector<reaction>> by_event_;
};

}  // namespace

runtime::command_request to_request(const call& asked, std::string_view tenant, std::string command_id,
                                    const runtime::caller& from, std::string_view default_owner) {
  auto key = target_of_call(asked, tenant);
  BV_ASSERT(key.has_value(), "a trusted address is malformed");
  return request_of_call(asked, *std::move(key), std::move(command_id), from, default_owner);
}

run::command start_command(const call& asked, run::start start) {
  start.definition = asked.name;
  start.input = asked.body;
  if (asked.owner) start.owner = *asked.owner;
  if (!asked.body_is_json && !asked.signal) return start;
  run::start_with extended{std::move(start), asked.body_is_json, {}};
  if (asked.signal) extended.signal = run::receive{asked.signal->name, asked.signal->payload};
  return extended;
}

std::shared_ptr<runtime::event_handler> make_reactions(std::string name, std::vector<reaction> all,
                                                       runtime::note_handler notes, reaction_options options) {
  return std::make_shared<reactions>(std::move(name), std::move(all), std::move(notes), std::move(options));
}

std::vector<definition> dead_letters_of(const std::string& name, const std::vector<reaction>& all,
                                        const std::vector<const schema::aggregate_contract*>& contracts,
                                        const std::vector<std::shared_ptr<const runtime::aggregate_type>>& types) {
  std::map<std::string, std::vector<reaction>> by_name;
  for (const auto& rule : all) by_name[rule.name].push_back(rule);
  std::vector<definition> made;
  for (const auto& [rule_name, rules] : by_name) {
    made.push_back(
        dead_letter_definition(reaction_source(name, rule_name), contracts, std::bind_front(redrive, rules, types)));
    auto& tolerated = made.back().steps.front().acts.front().tolerated;
    for (const auto& rule : rules) tolerated.insert(rule.ignored_rejections.begin(), rule.ignored_rejections.end());
  }
  return made;
}

}  // namespace bv::sagas
