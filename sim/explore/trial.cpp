#include "sim/explore/trial.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "sim/explore/findings.hpp"
#include "sim/hunt/run_folder.hpp"

namespace bv::sim::explorer {
namespace {

namespace json = boost::json;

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

json::object problem_message(const error& problem) {
  return {{"code", problem.code}, {"message", problem.message}, {"context", problem.context}};
}

json::object outcome_message(const run_outcome& outcome, const episode& decisions) {
  json::array states, probes, steps;
  for (const auto& state : outcome.feedback.states) states.emplace_back(json::array{state.key, state.first_at.count()});
  for (const auto& probe : outcome.feedback.probes)
    probes.emplace_back(json::array{probe.name, probe.first_at.count()});
  for (std::size_t i = 0; i < decisions.steps.size(); ++i)
    steps.emplace_back(
        json::array{decisions.steps[i].action, decisions.steps[i].state, decisions.cluster_steps[i].state});
  json::object message{{"states", std::move(states)}, {"probes", std::move(probes)}, {"steps", std::move(steps)}};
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
  if (const auto* name = message.if_contains("invariant"))
    into.broken = violation{std::string(name->as_string()), std::string(message.at("what").as_string()), {}};
}

}  // namespace

void run_trial(const trial& chosen, const search_model& model, const campaign_options& campaign,
               const std::function<void(std::string_view)>& say) {
  const auto send = [&](const json::object& message) { say(json::serialize(message) + "\n"); };
  if (campaign.prepare) campaign.prepare();
  std::optional<run_folder> folder;
  if (chosen.what.where.tier == storage_tier::rocks && folder.emplace(campaign.folder).path().empty())
    return send(problem_message(no_folder_in(campaign.folder)));
  policy_driver driver(model, chosen.what,
                       [&](const concrete_action& action, const trigger& when) { send(fault_message(action, when)); });
  const auto outcome = sim::run(chosen.what, {.tracing = {},
                                              .folder = folder ? folder->path() : "",
                                              .feedback = chosen.observed,
                                              .policy = chosen.guided ? &driver : nullptr});
  send(outcome ? outcome_message(*outcome, driver.decisions()) : problem_message(outcome.error()));
}

trial_result read_trial(plan base, const child_end& end) {
  trial_result outcome{.what = std::move(base)};
  json::parse_options lenient;
  lenient.allow_invalid_utf8 = true;  // a violation may quote any bytes
  bool finished = false;
  std::string_view rest = end.said;
  for (auto size = rest.find('\n'); size != rest.npos; rest.remove_prefix(size + 1), size = rest.find('\n')) {
    boost::system::error_code damaged;
    const auto line = json::parse(rest.substr(0, size), damaged, {}, lenient);
    if (damaged || !line.is_object()) break;
    const auto& message = line.get_object();
    finished = !message.contains("action");
    if (!finished) {
      outcome.what.faults.push_back(read_fault_message(message, outcome.what.where));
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
