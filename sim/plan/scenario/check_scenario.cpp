#include "sim/plan/scenario/check_scenario.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "sim/plan/code_services.hpp"
#include "sim/plan/command_body.hpp"
#include "sim/plan/contract_names.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/primary_service.hpp"
#include "sim/plan/probes.hpp"
#include "sim/plan/scenario/check_mistakes.hpp"
#include "sim/plan/scenario/format.hpp"
#include "sim/plan/scenario/part_names.hpp"
#include "sim/plan/scenario/recorded_tables.hpp"
#include "sim/plan/scenario/regions.hpp"
#include "sim/plan/scenario/services.hpp"
#include "sim/plan/table_reader.hpp"

namespace bv::sim {
namespace {

class check {
 public:
  explicit check(const plan& what) : what_(what), contracts_(hosted_contracts(what.hosted)) {}

  std::vector<error> all() && {
    check_world();
    check_phases();
    check_growth();
    for (auto& problem : check_recorded_tables(what_)) found_.push_back(std::move(problem));
    check_props();
    check_clients();
    for (std::size_t i = 0; i < what_.responses.size(); ++i) {
      at_ = part::response(i);
      check_service(what_.responses[i].service, {primary_service_name(what_.hosted)});
      if (const auto valid = check_response(what_, what_.responses[i]); !valid) complain(valid.error());
    }
    for (std::size_t i = 0; i < what_.call_expectations.size(); ++i) {
      at_ = part::call_expectation(i);
      check_service(what_.call_expectations[i].service, {});
      if (const auto valid = check_call_expectation(what_.call_expectations[i]); !valid) complain(valid.error());
    }
    for (std::size_t i = 0; i < what_.faults.size(); ++i) {
      at_ = part::fault(i, format::fault_kinds[what_.faults[i].what.index()]);
      check_fault(what_.faults[i]);
    }
    for (std::size_t i = 0; i < what_.expectations.size(); ++i) {
      at_ = part::expectation(i);
      const auto& each = what_.expectations[i];
      check_state_field(each.entity, each.path, each.values);
    }
    return std::move(found_);
  }

 private:
  void complain(std::string code, std::string message) {
    found_.push_back({error_kind::invalid, std::move(code), std::move(message), at_});
  }
  /// Keeps the place within a body behind the place in the plan.
  void complain(error why) {
    why.context = at_ + (why.context.empty() ? "" : ", " + why.context);
    found_.push_back(std::move(why));
  }

  void check_growth() {
    const auto& limit = what_.growth;
    if (limit == growth_limit{}) return;
    at_ = "growth";
    const auto& time = what_.time;
    if (limit.from <= duration::zero() || limit.until <= limit.from)
      complain("plan_value", "`from` must be above 0, and `until` later than `from`");
    else if (limit.until - time.linger > time.warm_up + time.chaos)
      complain("plan_value", "the run may end before `until`: lengthen `chaos` or `linger`");
    if (what_.where.tier != storage_tier::memory)
      complain("plan_value", "sizes are measured only in the tier \"memory\"");
  }

  void check_node(std::size_t node) {
    if (node >= what_.where.nodes)
      complain("plan_node",
               "there is no node n" + std::to_string(node + 1) + "; the last is n" + std::to_string(what_.where.nodes));
  }

  void check_cluster() {
    if (!what_.where.clustered())
      complain("plan_node", "\"follower\", \"leader\" and \"others\" require a cluster: set replicas");
  }

  void check_role(std::uint16_t role, const trigger& when) {
    if (role != the_reporter) return check_cluster();
    if (!when.on_probe) complain("plan_node", "\"reporter\" is the node that reached a probe, so it requires on_probe");
  }

  void check_probe(const std::string& name) {
    const auto probes = known_probes();
    const std::vector<std::string_view> known(probes.begin(), probes.end());
    if (std::ranges::count(known, name) == 0)
      complain("plan_trigger", "there is no probe " + in_quotes(name) + "; " + suggestion(name, known));
  }

  void check_world() {
    at_ = "world";
    for (auto& problem : check_regions(what_)) found_.push_back(std::move(problem));
    for (auto& problem : check_mistakes(what_)) found_.push_back(std::move(problem));
    if (!what_.clocks.empty()) check_node(what_.clocks.size() - 1);
    // A file can't hold more: TOML's integers have a sign.
    if (what_.processor.seed > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max()))
      complain("plan_seed", "the processor's seed must be below 2^63");
  }

  void check_phases() {
    at_ = "phases";
    auto left = worlds_end - world_begin_of(what_);
    for (const auto phase : {what_.time.warm_up, what_.time.chaos, what_.time.linger}) {
      if (phase > left)
        return complain("plan_value", "warm_up, chaos and linger together must end before the year 2250");
      left -= phase;
    }
    for (std::size_t node = 0; node < what_.clocks.size(); ++node) {
      at_ = part::clock(node);
      check_clock(what_.clocks[node], left);
    }
    for (std::size_t i = 0; i < what_.faults.size(); ++i) {
      at_ = part::fault(i, format::fault_kinds[what_.faults[i].what.index()]);
      if (const auto* jump = std::get_if<clock_fault>(&what_.faults[i].what)) check_clock(jump->to, left);
      if (const auto* wrong = std::get_if<wrong_clock_fault>(&what_.faults[i].what))
        check_clock({wrong->ahead_by}, left);
    }
  }

  /// `left` is the time from the end of the phases to `worlds_end`.
  void check_clock(const clock_setting& setting, duration left) {
    const auto phases = worlds_end - world_begin_of(what_) - left;
    const auto gained = phases / 1'000'000 * std::max<std::int64_t>(setting.drift_ppm, 0);
    if (setting.ahead_by > left - gained || setting.ahead_by < timestamp{} - world_begin_of(what_))
      complain("plan_value", "ahead_by and drift_ppm must keep the clock after 1969 and before the year 2250");
  }

  void check_props() {
    std::set<std::pair<std::string_view, std::string_view>> names;
    for (const auto& each : what_.props) {
      at_ = part::prop(each.kind, each.name);
      const auto* kind = find_prop_kind(what_.hosted, each.kind);
      if (kind == nullptr || kind->numbers.size() != each.numbers.size()) {
        complain("plan_prop", "no domain has a [[" + each.kind + "]] like this");
        continue;
      }
      if (auto named = find_entity(std::string(kind->type) + "/" + each.name, contracts_);
          !named && !kind->type.empty())
        complain(named.error());
      if (!names.emplace(each.kind, each.name).second)
        complain("plan_name_taken",
                 "two [[" + each.kind + "]] have " + std::string(kind->name) + " = \"" + each.name + "\"");
    }
  }

  void check_clients() {
    std::set<std::string_view> names;
    for (const auto& each : what_.clients) {
      at_ = part::client(each.name);
      if (!names.insert(each.name).second)
        complain("plan_name_taken", "two clients have the name \"" + each.name + "\"");
      check_node(each.node);
      kept_.clear();
      for (std::size_t i = 0; i < each.steps.size(); ++i) {
        at_ = part::step(each.name, i);
        if (const auto* ask = std::get_if<ask_step>(&each.steps[i])) check_ask(*ask, false);
        if (const auto* view = std::get_if<view_step>(&each.steps[i])) check_view(*view);
        if (const auto* await = std::get_if<await_step>(&each.steps[i]))
          check_state_field(await->entity, await->path, await->values);
      }
    }
    kept_.clear();
  }

  const schema::aggregate_contract* check_entity(std::string_view text) {
    auto named = find_entity(text, contracts_);
    if (named) return named->type;
    complain(named.error());
    return nullptr;
  }

  void check_view(const view_step& step) {
    const auto* type = check_entity(step.entity);
    if (type == nullptr || step.keep.empty()) return;
    if (const auto field = find_field(type->state(), step.keep); !field) return complain(field.error());
    kept_[step.keep] = not_yet_seen;
  }

  void check_ask(const ask_step& step, bool may_be_internal) {
    const auto* type = check_entity(step.entity);
    if (type == nullptr) return;
    const auto command = find_command(*type, step.command);
    if (!command) return complain(command.error());
    if ((*command)->internal && !may_be_internal)
      return complain("plan_command",
                      step.command + " is internal: no client can send it, only a fault of kind command");
    if (auto body = encode_command(*type, **command, step.body, kept_); !body) complain(body.error());
  }

  void check_field(const schema::struct_type& in, std::string_view path, std::span<const std::string> values) {
    const auto field = find_field(in, path);
    if (!field) return complain(field.error());
    if (values.empty()) complain("plan_value", "no expected value is given for \"" + std::string(path) + "\"");
    for (const auto& each : values)
      if (auto fits = check_value(*field, each); !fits) complain(fits.error());
  }

  void check_state_field(std::string_view entity, std::string_view path, std::span<const std::string> values) {
    if (const auto* type = check_entity(entity)) check_field(type->state(), path, values);
  }

  void check_trigger(const trigger& when) {
    const auto triggers =
        when.at.has_value() + when.on_event.has_value() + when.on_write.has_value() + when.on_probe.has_value();
    if (triggers != 1)
      complain("plan_trigger", "a fault must have exactly one trigger; this one has " + std::to_string(triggers));
    if (when.on_probe) check_probe(when.on_probe->name);
    if (!when.on_event) return;
    const auto event = find_event(when.on_event->type, contracts_);
    if (!event) return complain(event.error());
    if (!when.on_event->field.empty())
      check_field(*(*event)->payload, when.on_event->field, std::span(&when.on_event->value, 1));
  }

  void check_end(const std::string& name, const trigger& when) {
    for (std::size_t i = 0; i < what_.where.nodes; ++i)
      if (name == "n" + std::to_string(i + 1)) return;
    if (const auto role = role_named(name)) return check_role(*role, when);
    if (name == others_name) return check_cluster();
    if (is_region_name(name)) return;
    if (name != "clients" && name != "processor")
      complain("plan_node", "a link must end at clients, the processor or an existing node, not at \"" + name + "\"");
  }

  void check_service(const std::string& name, std::vector<std::string_view> known) {
    for (const auto service : service_names(what_.hosted)) known.push_back(service);
    const auto http_services = http_service_names(what_), code_services = code_service_names(what_);
    known.insert(known.end(), http_services.begin(), http_services.end());
    known.insert(known.end(), code_services.begin(), code_services.end());
    if (std::ranges::count(known, name) == 0 && name.starts_with(code_service_prefix))
      return complain("plan_service",
                      "the code step " + in_quotes(name) +
                          " needs a [[service]] table of that name, and --config with TypeScript sagas");
    if (std::ranges::count(known, name) == 0)
      complain("plan_service", "no domain has a service " + in_quotes(name) +
                                   ", and no [[service]] declares it with a method, path or status" +
                                   (known.empty() ? "" : "; " + suggestion(name, known)));
  }

  void check_outage(const outage_fault& outage) {
    if (!is_region_name(outage.target))
      check_service(outage.target, {outage_fault::one_node, outage_fault::all_nodes, outage_fault::processor_name});
    if (outage.lasts > std::chrono::days{3650}) complain("plan_value", "an outage lasts at most 3650d");
  }

  void check_fault(const fault& each) {
    check_trigger(each.when);
    is_role(each.node) ? check_role(each.node, each.when) : check_node(each.node);
    if (const auto* link = std::get_if<link_fault>(&each.what)) {
      check_end(link->a, each.when);
      check_end(link->b, each.when);
      const auto names_a_node = [](const std::string& end) { return role_named(end) || end.starts_with("n"); };
      if (link->a == link->b) complain("plan_node", "a link needs two different ends");
      if ((link->a == others_name && !names_a_node(link->b)) || (link->b == others_name && !names_a_node(link->a)))
        complain("plan_node", "\"others\" are all nodes but the one at the other end, which must be a node");
    }
    if (const auto* command = std::get_if<command_fault>(&each.what)) check_ask(command->what, true);
    if (const auto* outage = std::get_if<outage_fault>(&each.what)) check_outage(*outage);
  }

  const plan& what_;
  const std::vector<const schema::aggregate_contract*> contracts_;
  std::string at_;
  kept_fields kept_;  ///< of the client whose steps are looked at
  std::vector<error> found_;
};

}  // namespace

std::vector<error> check_scenario(const plan& what) { return check(what).all(); }

}  // namespace bv::sim
