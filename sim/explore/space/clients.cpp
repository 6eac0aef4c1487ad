#include "sim/explore/space/clients.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sagas/engine/apps/app_choice.hpp"
#include "sagas/engine/definition.hpp"
#include "sim/plan/contract_names.hpp"
#include "sim/plan/crowd.hpp"
#include "sim/plan/made_up_body.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/draw.hpp"

namespace bv::sim::space {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t plan_clients_max = 150;
/// Of more aggregate types or sagas, a plan has about this many.
constexpr std::size_t kinds_per_plan = 3;
constexpr duration crowd_time_max = 20min;
/// A small world has the smallest of so many draws of its declared workload.
constexpr int small_workload_draws = 4;
/// A large plan takes the requests of a small world up to this time.
constexpr duration borrowed_time_max = 40s;

std::uint32_t share_percent(std::size_t kinds) {
  return static_cast<std::uint32_t>(std::min<std::size_t>(85, 100 * kinds_per_plan / std::max<std::size_t>(kinds, 1)));
}

plan draw_declared(const inventory& domains, bool small, chooser& random) {
  std::vector<const weighted_workload*> options;
  for (const auto& workload : domains.workloads) options.insert(options.end(), workload.weight, &workload);
  const auto* const chosen = random.element(options);
  auto drawn = draw(chosen->tables, random.seed());
  for (int round = 1; small && round < small_workload_draws; ++round)
    if (auto other = draw(chosen->tables, random.seed()); other.clients.size() < drawn.clients.size())
      drawn = std::move(other);
  drawn.hosted = small && chosen->small_hosted ? chosen->small_hosted : domains.hosted;
  drawn.faults.clear();
  drawn.clocks.clear();
  drawn.expectations.clear();
  drawn.invariants.clear();
  for (auto& client : drawn.clients)
    for (auto& step : client.steps)
      if (auto* await = std::get_if<await_step>(&step)) await->required = false;
  return drawn;
}

void add_crowd(plan& target, const inventory& domains, const schema::aggregate_contract& type, crowd shape,
               chooser& random) {
  shape.type = type.name();
  shape.users = random.number(2, 5);
  shape.commands_max = random.one_of<std::uint32_t>({6, 12, 24});
  const bool needs_operator =
      std::ranges::count(type.commands(), schema::sender::operators, &schema::command_type::sender) > 0;
  const crowd_place where{
      .contracts = domains.contracts, .in = target, .seed = random.seed(), .over_at = crowd_time_max};
  for (auto& client : make_crowd(shape, where)) {
    client.is_operator = needs_operator && random.percent(50);
    client.roles = roles_for(type, domains.hints, random);
    target.clients.push_back(std::move(client));
  }
  if (type.deletable() && random.percent(30)) target.ends = {.type = {}, .way_back = 2s, .rest = 500ms};
}

/// The IDs that the plan's clients use for the type that a field is named after.
std::vector<std::string> ids_for_field(const plan& source, std::string_view field) {
  if (field.ends_with("Id")) field.remove_suffix(2);
  const auto prefix = std::string(field) + "/";
  std::vector<std::string> ids;
  for (const auto& client : source.clients)
    for (const auto& step : client.steps)
      if (const auto* ask = std::get_if<ask_step>(&step); ask != nullptr && ask->entity.starts_with(prefix))
        ids.push_back(ask->entity.substr(prefix.size()));
  return ids;
}

/// Serialized JSON has no control characters.
std::string as_json_string(const std::string& serialized) {
  std::string text = "\"";
  for (const char character : serialized) {
    if (character == '"' || character == '\\') text += '\\';
    text += character;
  }
  return text + "\"";
}

/// An operator starts a run, sends it signals, and sometimes cancels it.
void add_saga_client(plan& target, const sagas::definition& saga, const span& think, chooser& random) {
  client_script client;
  client.name = "starter-" + std::to_string(target.clients.size() + 1);
  client.is_operator = true;
  client.start = random.time(think.min, think.max);
  const auto entity = "saga/" + saga.name + "-" + client.name;
  const auto send = [&](const char* command, const std::string& body) {
    client.steps.emplace_back(ask_step{entity, command, body, random.number(1, 2), true});
    client.steps.emplace_back(std::in_place_type<wait_step>, random.time(think.min, think.max));
  };
  const auto input = make_up_json(
      saga.input_type(), [&](std::string_view field) { return ids_for_field(target, field); }, random.source());
  send("startRun", R"({"definition":")" + saga.name + R"(","input":)" + as_json_string(input) + "}");
  auto signals = saga.owner_signals;
  for (const auto& step : saga.steps)
    if (!step.signal.empty()) signals.push_back(step.signal);
  for (auto left = signals.empty() ? 0U : random.number(0, 3); left > 0; --left)
    send("receive", R"({"name":")" + random.element(signals) + "\"}");
  if (random.percent(20)) send("cancel", "{}");
  target.clients.push_back(std::move(client));
}

void add_generated_clients(plan& target, const inventory& domains, chooser& random) {
  if (domains.crowd_types.empty() && domains.started_sagas.empty()) return;
  crowd shape;
  // Short pauses make commands meet each other, and long ones make them meet timers.
  shape.think = {0s, random.one_of<duration>({20ms, 300ms, 300ms, 2s, 2s, 2s, 20s, 3min})};
  shape.arrival = {0s, std::min<duration>(shape.think.max, 1s)};
  shape.entities = random.one_of<std::uint32_t>({1, 2, 2, 3, 5});
  shape.duplicate_percent = random.one_of<std::uint32_t>({0, 20, 50});
  shape.follows_references = true;
  const auto clients_before = target.clients.size();
  for (int round = 0; round < 100 && target.clients.size() == clients_before; ++round) {
    for (const auto* type : domains.crowd_types)
      if (random.percent(std::max(1U, share_percent(domains.crowd_types.size()))))
        add_crowd(target, domains, *type, shape, random);
    for (const auto* saga : domains.started_sagas)
      if (!domains.possible_children.contains(saga->name) &&
          random.percent(std::max(1U, share_percent(domains.started_sagas.size()))))
        for (auto left = random.number(1, 3); left > 0; --left) add_saga_client(target, *saga, shape.think, random);
  }
}

void add_services(plan& target, const inventory& domains, chooser& random) {
  if (domains.service_tables) {
    auto declared = draw(*domains.service_tables, random.seed());
    target.responses = std::move(declared.responses);
    target.saga_options = declared.saga_options;
    target.call_expectations = std::move(declared.call_expectations);
    for (auto& expected : target.call_expectations) expected.min = 0;  // a fault may prevent any call
  }
  for (const auto& name : domains.undeclared_services)
    target.responses.push_back({.service = name, .body = R"({"id": ")" + name + R"(-{n}"})", .status = 200});
  for (const auto name : service_names(target.hosted))
    if (std::ranges::count(target.responses, name, &service_response::service) == 0)
      target.responses.emplace_back().service = name;
}

/// A command with a generated ID or a kept value belongs to the client that has it in its script.
/// Nor may any be repeated if the user has counted the calls that the script causes.
bool is_repeatable(const ask_step& ask, const plan& source, const inventory& domains) {
  if (!source.call_expectations.empty()) return false;
  const auto entity = find_entity(ask.entity, domains.contracts);
  const auto* const command = entity ? entity->type->find_command(ask.command) : nullptr;
  return command != nullptr && ask.body.find("\"{") == std::string::npos &&
         std::ranges::none_of(command->parameters->fields(), &schema::field::generated);
}

struct scripted_command {
  const client_script* sender = nullptr;
  const ask_step* ask = nullptr;
};

std::vector<scripted_command> scripted_commands(const plan& source) {
  std::vector<scripted_command> commands;
  for (const auto& client : source.clients)
    for (const auto& step : client.steps)
      if (const auto* ask = std::get_if<ask_step>(&step)) commands.push_back({&client, ask});
  return commands;
}

/// A client without steps that has the permissions of `sender`.
client_script& add_client_like(std::vector<client_script>& group, const plan& target, const client_script& sender) {
  auto& client = group.emplace_back();
  client.name = "extra-" + std::to_string(target.clients.size() + group.size());
  client.user = sender.user.empty() ? sender.name : sender.user;
  client.is_operator = sender.is_operator;
  client.roles = sender.roles;
  return client;
}

}  // namespace

std::string roles_for(const schema::aggregate_contract& type, const source_hints& hints, chooser& random) {
  if (!type.state().home().starts_with("protocols/schema/dev/")) return {};
  std::vector<std::string> roles(hints.roles.begin(), hints.roles.end());
  for (const auto& grant : type.grants()) roles.push_back(grant.role);
  if (roles.empty()) return {};
  roles.emplace_back("customer");
  const auto& role = random.element(roles);
  return role == "anybody" || role == "customer" ? "anybody customer" : "anybody customer " + role;
}

plan draw_scripted_workload(const inventory& domains, bool small, chooser& random) {
  plan drawn;
  drawn.hosted = domains.hosted;
  if (!domains.workloads.empty()) drawn = draw_declared(domains, small, random);
  drawn.strict = true;
  add_services(drawn, domains, random);
  return drawn;
}

plan draw_workload(const inventory& domains, const plan* borrowed, chooser& random) {
  auto drawn = draw_scripted_workload(domains, false, random);
  if (borrowed != nullptr && random.percent(70))
    std::ranges::copy_if(borrowed->clients, std::back_inserter(drawn.clients),
                         [](const client_script& client) { return client.start <= borrowed_time_max; });
  if (borrowed == nullptr || drawn.clients.empty()) add_generated_clients(drawn, domains, random);
  return drawn;
}

bool calls_primary_service(const plan& source, const inventory& domains) {
  return domains.built_in && app_choice_of(*source.hosted).calls_primary_service;
}

bool add_client_group(plan& target, const inventory& domains, duration start, chooser& random) {
  auto commands = scripted_commands(target);
  if (commands.empty() || target.clients.size() >= plan_clients_max) return false;
  if (random.percent(50)) {
    const auto entity = random.element(commands).ask->entity;
    std::erase_if(commands, [&](const scripted_command& command) { return command.ask->entity != entity; });
  }
  const auto spread = random.one_of<duration>({5ms, 100ms, 1s, 2s});
  const auto write_percent = random.one_of<std::uint32_t>({0, 10, 50, 100, 100});
  std::vector<client_script> group;
  for (auto left = random.one_of<std::size_t>({3, 6, 12, 20}); left > 0; --left) {
    const auto [sender, ask] = random.element(commands);
    auto& client = add_client_like(group, target, *sender);
    client.start = start + random.time(0s, spread);
    client.node = random.node(target.where.nodes);
    if (random.percent(write_percent) && is_repeatable(*ask, target, domains))
      client.steps.emplace_back(ask_step{ask->entity, ask->command, ask->body, ask->copies, true});
    client.steps.emplace_back(view_step{.entity = ask->entity, .stale = random.percent(20)});
  }
  for (auto& client : group) target.clients.push_back(std::move(client));
  return true;
}

bool add_polling_clients(plan& target, const inventory& domains, duration start, duration length, chooser& random) {
  auto commands = scripted_commands(target);
  std::erase_if(commands,
                [&](const scripted_command& command) { return !is_repeatable(*command.ask, target, domains); });
  if (commands.empty() || target.clients.size() >= plan_clients_max) return false;
  const auto [sender, ask] = random.element(commands);
  const auto writer_node = random.node(target.where.nodes);
  std::vector<client_script> group;
  for (std::uint16_t node = 0; node <= target.where.nodes; ++node) {
    const bool writes = node == target.where.nodes;
    const auto count = writes ? 6 : 16;
    auto& client = add_client_like(group, target, *sender);
    client.start = start + random.time(0s, length / count);
    client.node = writes ? writer_node : node;
    for (int step = 0; step < count; ++step) {
      if (writes)
        client.steps.emplace_back(ask_step{ask->entity, ask->command, ask->body, ask->copies, true});
      else
        client.steps.emplace_back(view_step{.entity = ask->entity});
      client.steps.emplace_back(std::in_place_type<wait_step>,
                                std::chrono::ceil<std::chrono::milliseconds>(length / count));
    }
  }
  for (auto& client : group) target.clients.push_back(std::move(client));
  return true;
}

bool add_writing_clients(plan& target, const inventory& domains, duration start, duration length, chooser& random) {
  constexpr int writers = 30;
  auto commands = scripted_commands(target);
  std::erase_if(commands,
                [&](const scripted_command& command) { return !is_repeatable(*command.ask, target, domains); });
  if (commands.empty() || target.clients.size() >= plan_clients_max) return false;
  std::vector<client_script> group;
  // A script's first command is the likeliest to be accepted again.
  const auto [sender, ask] = random.percent(60) ? commands.front() : random.element(commands);
  for (int left = writers; left > 0; --left) {
    auto& client = add_client_like(group, target, *sender);
    client.start = start + random.time(0s, length);
    client.steps.emplace_back(ask_step{ask->entity, ask->command, ask->body, 1, true});
  }
  for (auto& client : group) target.clients.push_back(std::move(client));
  return true;
}

std::vector<duration> request_times(const plan& source) {
  std::vector<duration> times;
  for (const auto& client : source.clients) {
    auto now = client.start;
    for (const auto& step : client.steps) {
      if (const auto* pause = std::get_if<wait_step>(&step))
        now += pause->time;
      else
        times.push_back(now);
    }
  }
  std::ranges::sort(times);
  return times;
}

bool has_coded_clients(const plan& source) {
  for (const auto* book : playbooks_of(source.hosted))
    for (const auto& kind : book->props)
      if (book->make_workload != nullptr && !props_called(source, kind.word).empty()) return true;
  return false;
}

}  // namespace bv::sim::space
