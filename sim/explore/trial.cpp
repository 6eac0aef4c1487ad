#include "sim/explore/trial.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "sim/explore/findings.hpp"
#include "sim/hunt/run_folder.hpp"

namespace bv::sim::explorer {
namespace {

namespace json = boost::json;

/// In CPU seconds of a typical machine. Measured times would make a search with a seed unrepeatable.
constexpr double run_cost = 0.009, step_cost = 2.8e-6, command_cost = 0.0004, action_cost = 0.0006;
/// Of a run that has died or could not start.
constexpr double unknown_cost = 0.1;

json::object fault_message(const concrete_action& chosen, const trigger& when) {
  json::object message{
      {"action", chosen.action}, {"node", chosen.node}, {"seed", chosen.seed}, {"after_ns", when.then_after.count()}};
  if (when.at) message["at_ns"] = when.at->count();
  if (when.on_probe) {
    message["probe"] = when.on_probe->name;
    message["nth"] = when.on_probe->nth;
  }
  return message;
}

fault read_fault_message(const json::object& message, const topology& where) {
  trigger when;
  when.then_after = duration{message.at("after_ns").to_number<std::int64_t>()};
  if (const auto* at = message.if_contains("at_ns")) when.at = duration{at->to_number<std::int64_t>()};
  if (const auto* probe = message.if_contains("probe"))
    when.on_probe = trigger::probe_match{std::string(probe->as_string()), message.at("nth").to_number<std::uint32_t>()};
  const concrete_action chosen{message.at("action").to_number<std::size_t>(),
                               message.at("node").to_number<std::uint16_t>(),
                               message.at("seed").to_number<std::uint64_t>()};
  return fault_of(chosen, std::move(when), where);
}

std::string text_of(const json::value& text) { return std::string(text.as_string()); }
duration time_in(const json::value& number) { return duration{number.to_number<std::int64_t>()}; }

json::object decision_message(const client_source::decision& decided) {
  json::array clients;
  for (const auto& client : decided.clients) {
    const auto& ask = std::get<ask_step>(client.steps.front());
    clients.emplace_back(json::array{client.name, client.user, client.start.count(), client.node, client.is_operator,
                                     client.roles, ask.entity, ask.command, ask.body, ask.copies});
  }
  return {{"clients", std::move(clients)}, {"next_ns", decided.next.value_or(duration{}).count()}};
}

void apply_decision_message(const json::object& message, plan& target) {
  target.time.chaos = std::max(target.time.chaos, time_in(message.at("next_ns")));
  for (const auto& client : message.at("clients").as_array()) {
    const ask_step ask{text_of(client.at(6)), text_of(client.at(7)), text_of(client.at(8)),
                       client.at(9).to_number<std::uint32_t>(), true};
    target.clients.push_back({text_of(client.at(0)),
                              text_of(client.at(1)),
                              time_in(client.at(2)),
                              client.at(3).to_number<std::uint16_t>(),
                              {ask},
                              client.at(4).as_bool(),
                              text_of(client.at(5))});
  }
}

json::object points_message(const fault_points& found) {
  json::array points, timeouts;
  for (const auto& point : found.points)
    points.emplace_back(json::array{point.label, point.at.count(), point.run, point.event, point.entity_id, point.nth,
                                    point.shard, point.ends_timer, point.service, point.call_id, point.method,
                                    point.path, point.may_fail, point.client, point.step, point.was_rejected});
  for (const auto timeout : found.timeouts) timeouts.emplace_back(timeout.count());
  return {{"points", std::move(points)}, {"timeouts", std::move(timeouts)}};
}

void read_points_message(const json::object& message, fault_points& into) {
  for (const auto& point : message.at("points").as_array())
    into.points.push_back({text_of(point.at(0)), time_in(point.at(1)), text_of(point.at(2)), text_of(point.at(3)),
                           text_of(point.at(4)), point.at(5).to_number<std::uint32_t>(),
                           point.at(6).to_number<std::uint16_t>(), point.at(7).as_bool(), text_of(point.at(8)),
                           text_of(point.at(9)), text_of(point.at(10)), text_of(point.at(11)), point.at(12).as_bool(),
                           text_of(point.at(13)), point.at(14).to_number<std::uint32_t>(), point.at(15).as_bool()});
  for (const auto& timeout : message.at("timeouts").as_array()) into.timeouts.push_back(time_in(timeout));
}

json::object usage_message(const usage_counts& counts) {
  json::object usage;
  for (const auto& [name, count] : counts) usage[name] = count;
  return {{"usage", std::move(usage)}};
}

json::object features_message(const domain_tracker& tracker, timestamp began) {
  json::array features;
  for (const auto& [feature, at] : tracker.features())
    features.emplace_back(json::array{feature, std::max(at - began, duration{}).count()});
  return {{"features", std::move(features)}};
}

json::object problem_message(const error& problem) {
  return {{"code", problem.code}, {"message", problem.message}, {"context", problem.context}};
}

json::object outcome_message(const run_outcome& outcome, const episode& decisions, std::uint32_t live_actions) {
  json::array states, probes, steps;
  for (const auto& state : outcome.feedback.states) states.emplace_back(json::array{state.key, state.first_at.count()});
  for (const auto& probe : outcome.feedback.probes)
    probes.emplace_back(json::array{probe.name, probe.first_at.count()});
  for (std::size_t i = 0; i < decisions.steps.size(); ++i)
    steps.emplace_back(
        json::array{decisions.steps[i].action, decisions.steps[i].state, decisions.cluster_steps[i].state});
  json::object message{{"states", std::move(states)}, {"probes", std::move(probes)}, {"steps", std::move(steps)}};
  message["cost"] = run_cost + step_cost * static_cast<double>(outcome.turns + outcome.events) +
                    command_cost * static_cast<double>(outcome.commands_accepted) + action_cost * live_actions;
  const auto general = std::ranges::find_if(outcome.violations, is_general);
  if (general != outcome.violations.end()) {
    message["invariant"] = general->invariant;
    message["what"] = general->what;
  }
  return message;
}

void read_outcome_message(const json::object& message, trial_result& into) {
  const auto time_of = [](const json::value& pair) { return duration{pair.at(1).to_number<std::int64_t>()}; };
  for (const auto& state : message.at("states").as_array())
    into.sightings.push_back({state_feature(state.at(0).to_number<std::uint64_t>()), time_of(state)});
  for (const auto& probe : message.at("probes").as_array()) {
    into.probes.emplace_back(probe.at(0).as_string());
    into.sightings.push_back({probe_feature(into.probes.back()), time_of(probe)});
  }
  for (const auto& step : message.at("steps").as_array()) {
    const auto action = step.at(0).to_number<std::size_t>();
    into.decisions.steps.push_back({std::string(step.at(1).as_string()), action});
    into.decisions.cluster_steps.push_back({std::string(step.at(2).as_string()), action});
  }
  into.cost = message.at("cost").to_number<double>();
  if (const auto* name = message.if_contains("invariant"))
    into.broken = violation{std::string(name->as_string()), std::string(message.at("what").as_string()), {}};
}

}  // namespace

void run_trial(const trial& chosen, const search_model& model, const campaign_options& campaign,
               const std::function<void(std::string_view)>& say, const space::inventory* domains) {
  const auto send = [&](const json::object& message) { say(json::serialize(message) + "\n"); };
  if (campaign.prepare) campaign.prepare();
  std::optional<run_folder> folder;
  if (chosen.what.where.tier == storage_tier::rocks && folder.emplace(campaign.folder).path().empty())
    return send(problem_message(no_folder_in(campaign.folder)));
  policy_driver driver(model, chosen.what,
                       [&](const concrete_action& action, const trigger& when) { send(fault_message(action, when)); });
  auto replayed = chosen.what;
  const auto announce = [&](const client_source::decision& decided) {
    const auto message = decision_message(decided);
    apply_decision_message(message, replayed);
    send(message);
  };
  // Also without actions, because it reports the features of the business logic.
  std::optional<live_workload> live;
  if (chosen.is_small && domains != nullptr && domains->generates_requests())
    live.emplace(*domains, chosen.what, chosen.live.value_or(extension{}),
                 chosen.uses_counts ? &model.covered : nullptr, announce);
  const auto on_judged = [&](const observations& seen, timestamp began) {
    if (chosen.observed) send(usage_message(count_usage(seen)));
    if (chosen.is_small) send(points_message(find_fault_points(replayed, seen, began, replayed.time.chaos)));
    if (live) send(features_message(live->tracker(), began));
  };
  const auto directory = folder ? folder->path() : "";
  auto outcome = sim::run(chosen.what, {.tracing = {},
                                        .folder = directory,
                                        .feedback = chosen.observed,
                                        .policy = chosen.guided ? &driver : nullptr,
                                        .clients = live ? &*live : nullptr,
                                        .on_judged = on_judged});
  // A finding is a plan, so the verdict is that of a run without the live workload.
  if (live && outcome && !outcome->ok() && !folder)
    outcome = sim::run(replayed, {.tracing = {}, .folder = {}, .feedback = chosen.observed});
  const auto actions = chosen.live ? chosen.live->actions : 0;
  send(outcome ? outcome_message(*outcome, driver.decisions(), actions) : problem_message(outcome.error()));
}

trial_result read_trial(plan base, const child_end& end) {
  trial_result outcome{.what = std::move(base), .cost = unknown_cost};
  json::parse_options lenient;
  lenient.allow_invalid_utf8 = true;  // a violation may quote any bytes
  bool finished = false;
  std::string_view rest = end.said;
  for (auto size = rest.find('\n'); size != rest.npos; rest.remove_prefix(size + 1), size = rest.find('\n')) {
    boost::system::error_code damaged;
    const auto line = json::parse(rest.substr(0, size), damaged, {}, lenient);
    if (damaged || !line.is_object()) break;
    const auto& message = line.get_object();
    finished = message.contains("code") || message.contains("states");
    if (message.contains("action")) {
      outcome.what.faults.push_back(read_fault_message(message, outcome.what.where));
    } else if (message.contains("clients")) {
      apply_decision_message(message, outcome.what);
    } else if (message.contains("points")) {
      read_points_message(message, outcome.points);
    } else if (const auto* const usage = message.if_contains("usage")) {
      for (const auto& entry : usage->as_object())
        outcome.usage[entry.key()] = entry.value().to_number<std::uint64_t>();
    } else if (const auto* const features = message.if_contains("features")) {
      for (const auto& seen : features->as_array())
        outcome.sightings.push_back({seen.at(0).to_number<feature_id>(), time_in(seen.at(1)), true});
    } else if (message.contains("code")) {
      const auto text = [&](const char* key) { return std::string(message.at(key).as_string()); };
      outcome.problem = error{error_kind::invalid, text("code"), text("message"), text("context")};
    } else {
      read_outcome_message(message, outcome);
    }
  }
  if (auto died = violation_of_process(end))
    outcome.broken = std::move(died);
  else if (!finished)
    outcome.broken = violation{"crashes", "the run exited before its end: " + end.errors, {}};
  return outcome;
}

}  // namespace bv::sim::explorer
