#include "sim/explore/workload/live_workload.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cmath>
#include <utility>

#include "base/schema/json/json.hpp"
#include "sagas/engine/definition.hpp"
#include "sim/explore/space/clients.hpp"
#include "sim/plan/command_body.hpp"
#include "sim/plan/crowd.hpp"

namespace bv::sim::explorer {
namespace {

namespace json = boost::json;
using namespace std::chrono_literals;

constexpr int command_candidates = 10;
constexpr std::uint32_t unblocking_attempts_max = 3;
constexpr std::uint32_t burst_actions = 2;
/// A periodic timer would make a long wait expensive, so a run waits for this many timers at most.
constexpr std::uint32_t timers_passed_max = 40;
constexpr duration live_time_max = std::chrono::days{3 * 365};
/// In a plan that skips no idle time.
constexpr duration short_wait_max = 15s;
/// Time for the sagas that a request or timer starts, if their services respond at once.
constexpr duration quiet_pause = 300ms;

duration whole_milliseconds(duration time) { return std::chrono::ceil<std::chrono::milliseconds>(time); }

client_script with_request(client_script client, std::string entity, std::string command, const json::object& body) {
  client.steps = {ask_step{std::move(entity), std::move(command), json::serialize(body), 1, true}};
  return client;
}

}  // namespace

void fit_phases(plan& target, const extension& live, const space::inventory& domains) {
  auto& chaos = target.time.chaos;
  if (domains.workloads.empty()) chaos = chaos < long_chaos_min ? duration{} : long_chaos_min;
  // The workload must skip idle time exactly if its replay does.
  chaos = std::max(chaos, live.from + 1s);
  if (chaos + 2 * short_wait_max >= long_chaos_min) chaos = std::max(chaos, long_chaos_min);
}

live_workload::live_workload(const space::inventory& domains, const plan& base, const extension& wanted,
                             const coverage* counts, std::function<void(const decision&)> announce)
    : domains_(domains),
      base_(base),
      wanted_(wanted),
      counts_(counts),
      announce_(std::move(announce)),
      random_(wanted.seed, "live"),
      style_{.race_percent = random_.one_of({0U, 10U, 10U, 40U}),
             .signal_percent = random_.one_of({15U, 40U, 40U, 70U}),
             .cancel_percent = random_.one_of({0U, 0U, 3U, 10U}),
             .wait_percent = random_.one_of({0U, 5U, 20U}),
             .repeat_percent = random_.one_of({3U, 10U, 20U}),
             .new_entity_percent = random_.one_of({3U, 10U, 30U}),
             .users = random_.one_of({1U, 2U, 2U}),
             .one_word = base.seed % 4 == 0},  // the same in all extensions of a plan
      tracker_(domains),
      sent_(base.clients) {}

client_source::decision live_workload::decide(timestamp began, duration now) {
  began_ = began;
  now_ = now;
  auto made = now < waits_until_ ? decision{{}, next_stop()} : act();
  announce_(made);
  return made;
}

client_source::decision live_workload::act() {
  const bool was_waiting = std::exchange(waits_until_, {}) != duration{};
  const bool in_burst = wanted_.is_burst && actions_ < burst_actions;
  if (actions_++ >= wanted_.actions) return {};
  const bool is_last = actions_ == wanted_.actions;
  if (!was_waiting && !in_burst && random_.percent(is_last ? 40 : style_.wait_percent)) {
    choose_wait();
    if (waits_until_ > now_) return {{}, next_stop()};
  }
  decision made;
  if (auto client = request()) {
    auto& ask = std::get<ask_step>(client->steps.front());
    if (random_.percent(5)) ask.copies = 2;
    made.clients.push_back(sent_.emplace_back(*std::move(client)));
  }
  const bool races = in_burst || random_.percent(style_.race_percent);
  made.next = now_ + (races ? random_.one_of<duration>({0ms, 0ms, 2ms, 5ms, 15ms, 40ms}) : quiet_pause);
  return made;
}

void live_workload::choose_wait() {
  const auto deadlines = tracker_.deadlines(began_ + now_);
  waits_until_ = now_ + random_.log_time(1s, short_wait_max);
  if (base_.time.chaos < long_chaos_min) {
    if (waits_until_ + short_wait_max >= long_chaos_min) waits_until_ = {};
    return;
  }
  if (random_.percent(15)) return;
  if (deadlines.empty() || random_.percent(10)) {
    waits_until_ = now_ + random_.log_time(1min, std::chrono::days{45});
    return;
  }
  const auto deadline = random_.percent(50) ? deadlines.front() : random_.element(deadlines);
  const auto offset = random_.one_of<duration>({-1s, -100ms, -20ms, -5ms, 0ms, 5ms, 1s, 1s, 1s, 1s});
  waits_until_ = deadline - began_ > live_time_max ? duration{} : whole_milliseconds(deadline - began_) + offset;
}

duration live_workload::next_stop() {
  const auto timer = tracker_.next_timer(began_ + now_);
  if (timer == timestamp{} || timer - began_ >= waits_until_ - quiet_pause) return waits_until_;
  if (++timers_passed_ > timers_passed_max) return waits_until_ = now_ + quiet_pause;
  return whole_milliseconds(timer - began_) + quiet_pause;
}

std::optional<client_script> live_workload::request() {
  std::optional<client_script> chosen;
  const bool in_burst = wanted_.is_burst && actions_ <= burst_actions;
  if (wanted_.target && in_burst) chosen = command(&*wanted_.target);
  if (!chosen && !wanted_.focus.empty() && random_.percent(75)) chosen = repetition_of_focus();
  if (!chosen && random_.percent(in_burst ? 15 : style_.cancel_percent)) chosen = cancellation();
  if (!chosen && random_.percent(style_.signal_percent)) chosen = signal(true);
  if (!chosen && random_.percent(in_burst ? 10 : 3)) chosen = signal(false);
  if (!chosen && !in_burst && random_.percent(60)) chosen = unblocking();
  if (!chosen && !sent_.empty() && random_.percent(in_burst ? 30 : style_.repeat_percent))
    chosen = repetition(random_.percent(60) ? sent_.back() : recent_element(sent_, random_));
  if (!chosen && random_.percent(domains_.crowd_types.empty() ? 100 : 20)) chosen = start_of_run();
  return chosen ? chosen : command();
}

client_script live_workload::new_client(bool is_operator) {
  client_script client{.name = "c" + std::to_string(sent_.size() + 1), .user = {}, .start = now_, .steps = {}};
  // A plan that was cut may have gaps in its numbers.
  while (std::ranges::count(sent_, client.name, &client_script::name) > 0) client.name += "x";
  const auto user = random_.number(1, style_.users);
  client.user = style_.one_word && user == 1 ? common_word : "p" + std::to_string(user);
  client.node = random_.node(base_.where.nodes);
  client.is_operator = is_operator;
  return client;
}

std::string live_workload::choose_id(const schema::aggregate_contract& type, std::uint32_t new_percent) {
  const auto& ids = tracker_.ids_of(type.name());
  if (!ids.empty() && !random_.percent(new_percent)) return recent_element(ids, random_);
  // An ID that a command has mentioned before the entity exists, or a user's.
  const auto& mentioned = tracker_.values().named(type.name()).texts.all();
  if (!mentioned.empty() && random_.percent(30)) return recent_element(mentioned, random_);
  if (random_.percent(ids.empty() ? 10 : 3)) return style_.one_word ? common_word : "p1";
  for (std::uint64_t number = 1;; ++number) {
    auto id = crowd_id(type, number, base_);
    if (style_.one_word && id == type.name() + "-1") id = common_word;
    if (std::ranges::count(ids, id) == 0) return id;
  }
}

std::string live_workload::id_for(const schema::field& field) {
  const auto stem = stem_of(field.name);
  const schema::aggregate_contract* named = nullptr;
  for (const auto* const type : domains_.contracts) {
    const auto type_stem = stem_of(type->name());
    if (field.refers.empty() ? type_stem == stem : type->name() == field.refers) return choose_id(*type, 4);
    // "order" for the type meal_order, or "toAccount" for account.
    const bool is_similar = stem.size() > 2 && (type_stem.ends_with(stem) || stem.ends_with(type_stem));
    if (is_similar && domains_.tests(*type) && (named == nullptr || random_.percent(50))) named = type;
  }
  if (named == nullptr && !domains_.tested_types.empty() && random_.percent(8))
    named = random_.element(domains_.tested_types);
  return named == nullptr ? "" : choose_id(*named, 4);
}

body_generator::sources live_workload::sources_for(const entity_key& target, const client_script& sender) {
  return {.seen = tracker_.values(),
          .target = tracker_.values_of(target),
          .hints = domains_.hints,
          .id_for = [this](const schema::field& field) { return id_for(field); },
          .values_of_id = [this](const std::string& id) { return tracker_.values_of_id(id); },
          .user = sender.user,
          .now = began_ + now_,
          .one_word = style_.one_word,
          .style_seed = base_.seed};
}

double live_workload::weight_of(const prediction& predicted) {
  using outcome = prediction::outcome;
  const double repeats = 1.0 + std::max(outcomes_sent_[predicted.summary], predicted.times_seen);
  if (predicted.result == outcome::fails) return 100 / (repeats * repeats * repeats);
  if (predicted.result == outcome::nothing) return 0.005 / repeats;
  const bool is_new = !tracker_.features().contains(predicted.feature);
  const bool is_unknown = is_new && counts_ != nullptr && counts_->runs_of(predicted.feature) == 0;
  // A rejection may be wrong for a command that looks into a read model, so some are sent.
  if (predicted.result == outcome::rejected) return (is_unknown ? 0.2 : 0.01) / repeats;
  return (predicted.removes_obstacle ? 10 : 0) + (is_unknown ? 8 : is_new ? 2 : 1) / std::pow(repeats, 1.5);
}

json::object live_workload::earlier_body(const schema::aggregate_contract& type, const schema::command_type& command) {
  const ask_step* chosen = nullptr;
  double total_weight = 0;
  for (const auto& client : sent_) {
    const auto* const ask = client.steps.empty() ? nullptr : std::get_if<ask_step>(&client.steps.front());
    if (ask == nullptr || ask->command != command.name || !ask->entity.starts_with(type.name() + "/")) continue;
    double weight = 1;
    for (const auto& [id, run] : tracker_.runs())
      if (const auto delay = run.facts.started_at - (began_ + client.start); delay >= 0ms && delay < reaction_time_max)
        weight += std::pow(std::ranges::count(run.facts.times_done, 1U), 3);
    total_weight += weight;
    if (random_.source().fraction() * total_weight <= weight) chosen = ask;
  }
  boost::system::error_code ignored;
  auto body = chosen == nullptr ? json::value() : json::parse(chosen->body, ignored);
  return body.is_object() ? std::move(body.get_object()) : json::object();
}

std::optional<live_workload::candidate> live_workload::predicted(client_script client) {
  const auto& ask = std::get<ask_step>(client.steps.front());
  const auto entity = find_entity(ask.entity, domains_.contracts);
  const auto* const command = entity ? entity->type->find_command(ask.command) : nullptr;
  if (command == nullptr || !domains_.tests(*entity->type)) return std::nullopt;
  const auto body = encode_command(*entity->type, *command, ask.body);
  if (!body) return std::nullopt;
  auto outcome = tracker_.predict(entity->key, *command, *body, client, began_ + now_);
  return candidate{std::move(client), std::move(outcome)};
}

std::optional<live_workload::candidate> live_workload::draw_command(const entity_key* target) {
  auto options = domains_.commands;
  if (target != nullptr)
    std::erase_if(options, [&](const auto& option) { return option.first->name() != target->type(); });
  if (options.empty()) return std::nullopt;
  const auto [type, command] = random_.element(options);
  auto sender = new_client(command->sender == schema::sender::operators || random_.percent(10));
  sender.roles = space::roles_for(*type, domains_.hints, random_);
  const auto is_own = [](const schema::route& route) { return route.entity == schema::entity_source::principal; };
  const bool is_by_owner = std::ranges::any_of(command->routes, is_own) || (type->owned_by_id() && !sender.is_operator);
  const auto send_to = [&](const std::string& id) -> std::optional<candidate> {
    const auto entity = entity_key::make(entity_key::default_tenant, type->name(), id);
    if (!entity) return std::nullopt;
    auto client = sender;
    // A rule may accept only the user whom its state names.
    const auto& names = tracker_.values_of(*entity).any().texts.all();
    if (!names.empty() && random_.percent(10)) client.user = recent_element(names, random_);
    if (is_by_owner) client.user = id;
    const auto from = sources_for(*entity, client);
    body_generator generator(from, random_);
    const auto earlier = random_.percent(40) ? earlier_body(*type, *command) : json::object();
    const auto body =
        earlier.empty() ? generator.message(*command->parameters) : generator.vary(earlier, *command->parameters);
    return predicted(with_request(std::move(client), type->name() + "/" + id, command->name, body));
  };
  if (target != nullptr) return send_to(std::string(target->id()));
  auto drawn = send_to(choose_id(*type, style_.new_entity_percent));
  // The command may be one that creates its entity.
  if (drawn && drawn->outcome.result == prediction::outcome::rejected && random_.percent(50))
    if (auto other = send_to(choose_id(*type, 100)); other && other->outcome.result == prediction::outcome::events)
      return other;
  return drawn;
}

std::optional<client_script> live_workload::command(const entity_key* target) {
  std::optional<candidate> chosen;
  double total_weight = 0;
  for (int round = 0; round < command_candidates; ++round) {
    auto drawn = draw_command(target);
    if (!drawn) continue;
    const auto weight = weight_of(drawn->outcome);
    total_weight += weight;
    if (random_.source().fraction() * total_weight <= weight) chosen = std::move(drawn);
  }
  if (!chosen) return std::nullopt;
  ++outcomes_sent_[chosen->outcome.summary];
  return std::move(chosen->client);
}

std::optional<client_script> live_workload::unblocking() {
  auto& calls = tracker_.blocked_calls();
  while (!calls.empty() && ++calls.back().attempts > unblocking_attempts_max) calls.pop_back();
  if (calls.empty()) return std::nullopt;
  if (tracker_.is_still_blocked(calls.back(), began_ + now_)) return command(&calls.back().entity);
  const auto started_at = calls.back().run_started_at - began_;
  calls.pop_back();
  const auto origin = std::ranges::find_if(sent_.rbegin(), sent_.rend(), [&](const client_script& client) {
    return client.start <= started_at && started_at - client.start < reaction_time_max;
  });
  return origin == sent_.rend() ? std::nullopt : repetition(*origin);
}

std::optional<client_script> live_workload::signal(bool awaited) {
  struct receiver {
    const std::string *run, *saga;
    std::string signal;
  };
  std::vector<receiver> options;
  for (const auto& [id, run] : tracker_.runs()) {
    const auto* const saga = domains_.find_saga(run.facts.definition);
    if (saga == nullptr || run.facts.status != sagas::run::status::running) continue;
    auto names = awaited ? run.facts.awaited_signals : saga->owner_signals;
    if (!awaited) std::ranges::copy(tracker_.signals_of(saga->name), std::back_inserter(names));
    for (std::size_t step = 0; step < saga->steps.size(); ++step)
      if (!awaited || step == run.facts.current) names.push_back(saga->steps[step].signal);
    for (auto& name : names) {
      // A scripted service may be about to send it, with a payload that the run understands.
      const bool is_callback = tracker_.callback_signals().contains(name) &&
                               std::ranges::any_of(base_.responses, &service_response::callback);
      if (!name.empty() && (!is_callback || random_.percent(15)))
        options.push_back({&id, &saga->name, std::move(name)});
    }
  }
  if (options.empty()) return std::nullopt;
  const auto& chosen = random_.element(options);
  auto client = new_client(true);
  const auto from = sources_for({}, client);
  const auto fields = domains_.hints.payload_fields.find(*chosen.saga);
  const auto payload =
      body_generator(from, random_)
          .payload(fields == domains_.hints.payload_fields.end() ? std::set<std::string>() : fields->second);
  return with_request(std::move(client), "saga/" + *chosen.run, "receive",
                      {{"name", chosen.signal}, {"payload", payload}});
}

std::optional<client_script> live_workload::cancellation() {
  std::vector<std::string> running;
  for (const auto& [id, run] : tracker_.runs())
    if (tracker_.may_compensate(id) && domains_.find_saga(run.facts.definition) != nullptr) running.push_back(id);
  if (running.empty()) return std::nullopt;
  return with_request(new_client(true), "saga/" + random_.element(running), "cancel", {});
}

std::optional<client_script> live_workload::start_of_run() {
  if (domains_.started_sagas.empty()) return std::nullopt;
  const auto& saga = *random_.element(domains_.started_sagas);
  if (wanted_.unstarted_sagas.contains(saga.name)) return std::nullopt;
  auto client = new_client(true);
  const auto from = sources_for({}, client);
  const auto input = json::serialize(body_generator(from, random_).message(saga.input_type()));
  auto entity = "saga/" + saga.name + "-" + client.name;
  return with_request(std::move(client), std::move(entity), "startRun", {{"definition", saga.name}, {"input", input}});
}

std::optional<client_script> live_workload::repetition_of_focus() {
  const auto focus = std::ranges::find(sent_, wanted_.focus, &client_script::name);
  if (focus == sent_.end()) return std::nullopt;
  if (actions_ > 1 && random_.percent(50)) return repetition(sent_.back());
  return repetition(*focus, random_.percent(75));
}

/// The request again under a new command ID, as after a double click. If it has created its entity or run, the
/// repetition usually creates another.
std::optional<client_script> live_workload::repetition(const client_script& earlier, bool varies) {
  if (earlier.steps.empty() || !std::holds_alternative<ask_step>(earlier.steps.front())) return std::nullopt;
  auto client = new_client(earlier.is_operator);
  client.user = earlier.user;
  client.roles = earlier.roles;
  client.steps = {earlier.steps.front()};
  auto& ask = std::get<ask_step>(client.steps.front());
  const auto type = ask.entity.substr(0, ask.entity.find('/'));
  if (const auto entity = find_entity(ask.entity, domains_.contracts); varies && entity && type != "saga") {
    const auto from = sources_for(entity->key, client);
    const auto& parameters = *entity->type->find_command(ask.command)->parameters;
    ask.body = json::serialize(body_generator(from, random_).vary(json::parse(ask.body).as_object(), parameters));
    if (!predicted(client)) return std::nullopt;
  }
  if (random_.percent(10)) return client;
  if (type == "saga" && ask.command == "startRun")
    ask.entity = ask.entity.substr(0, ask.entity.rfind('-') + 1) + client.name;
  const auto same = predicted(client);
  if (!same || same->outcome.result != prediction::outcome::rejected) return client;
  ask.entity = type + "/" + choose_id(*find_aggregate(type, domains_.contracts).value(), 100);
  const auto other = predicted(client);
  return other && other->outcome.result != prediction::outcome::rejected ? std::optional(client) : std::nullopt;
}

}  // namespace bv::sim::explorer
