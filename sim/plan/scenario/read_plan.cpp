#include "sim/plan/scenario/read_plan.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <set>
#include <tuple>

#include "sagas/engine/apps/app_choice.hpp"
#include "sim/plan/command_body.hpp"
#include "sim/plan/contract_names.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/format.hpp"
#include "sim/plan/scenario/part_names.hpp"
#include "sim/plan/scenario/read_faults.hpp"
#include "sim/plan/table_reader.hpp"

namespace bv::sim {
namespace {

void require(table_reader& block, std::string_view key, const std::string& name) {
  if (!block.has(key)) block.complain(block.where(), name + " must have a key \"" + std::string(key) + "\"");
}

/// The caller has chosen the domains by apps_of_scenario().
void check_apps(table_reader& root, const domain_list& hosted) {
  app_names needed;
  root.texts("apps", needed);
  for (const auto& name : needed)
    if (!hosted || !is_hosted({name}, app_choice_of(*hosted).on))
      root.complain(root.place_of("apps"), "the application \"" + name + "\" is not hosted");
}

void read_head(table_reader& root, scenario& head, plan& drawn) {
  require(root, "name", "a scenario");
  head.name = root.literal("name").value_or("");
  head.about = root.literal("about").value_or("");
  if (const auto text = root.literal("seeds")) {
    if (const auto seeds = parse_seeds(*text))
      head.seeds = *seeds;
    else
      root.complain(root.place_of("seeds"), seeds.error().message);
  }
  head.expected.violation = root.literal("expect_violation").value_or("");
  head.mutant = root.literal("mutant").value_or("");
  root.texts("invariants", drawn.invariants);
  drawn.strict = head.expected.violation == "sagas_end";  // it may expect what is otherwise a warning
  root.flag("strict", drawn.strict);
  check_apps(root, drawn.hosted);
}

void read_exhaustive(table_reader& root, scenario& head) {
  if (!root.has("exhaustive")) return;
  if (root.literal("exhaustive") != "journal_writes")
    root.complain(root.place_of("exhaustive"), "\"exhaustive\" can only be \"journal_writes\"");
  std::vector<std::string> moments(format::write_moments.begin(), format::write_moments.end());
  root.texts("moments", moments);
  for (const auto& each : moments) {
    const auto found = std::find(format::write_moments.begin(), format::write_moments.end(), each);
    if (found == format::write_moments.end())
      root.complain(root.place_of("moments"),
                    "there is no moment \"" + each + "\"; " + suggestion(each, format::write_moments));
    else
      head.crash_at_every_write.push_back(static_cast<trigger::write_moment>(found - format::write_moments.begin()));
  }
  if (moments.empty())
    root.complain(root.place_of("moments"), "\"moments\" must name at least one of before, torn and after");
}

void read_clocks(table_reader& root, plan& drawn) {
  for (auto& block : root.blocks("clock")) {
    const auto path = block.path();
    const auto set = [&](std::size_t node) {
      block.move_to(path + "/" + std::to_string(node));
      if (drawn.clocks.size() <= node) drawn.clocks.resize(node + 1);
      format::describe(block, drawn.clocks[node]);
      root.note(part::clock(node), block.where());
    };
    require(block, "node", "[[clock]]");
    if (block.literal("node") == "each") {
      for (std::size_t node = 0; node < drawn.where.nodes; ++node) set(node);
    } else {
      std::uint16_t node = 0;
      block.node("node", node);
      set(node);
    }
    block.finish("[[clock]]");
  }
}

void read_props(table_reader& root, const prop_kind& as, plan& drawn) {
  const auto word = std::string(as.word), table = "[[" + word + "]]";
  for (auto& block : root.blocks(word)) {
    require(block, as.name, table);
    std::uint32_t count = 0;
    block.number("count", count, 1, 10'000);
    auto first = as.usual();
    format::describe(block, first, as);
    root.note(part::prop(word, first.name), block.where());
    if (count == 0) drawn.props.push_back(first);
    for (std::uint32_t i = 1; i <= count; ++i) {
      block.move_to(word + "/" + first.name + "/" + std::to_string(i));
      auto one = as.usual();
      format::describe(block, one, as);
      one.name = first.name + "-" + std::to_string(i);
      root.note(part::prop(word, one.name), block.where());
      drawn.props.push_back(std::move(one));
    }
    block.finish(table);
  }
}

template <class Step>
client_step read_step_as(table_reader& block) {
  Step step;
  format::describe(block, step);
  return step;
}

void read_step(table_reader& block, std::vector<client_step>& into) {
  constexpr std::array<std::string_view, 4> kinds{"ask", "view", "await", "wait"};
  constexpr std::array readers{read_step_as<ask_step>, read_step_as<view_step>, read_step_as<await_step>,
                               read_step_as<wait_step>};
  const auto given = std::count_if(kinds.begin(), kinds.end(), [&](auto kind) { return block.has(kind); });
  if (given != 1) return block.complain(block.where(), "a step needs exactly one of ask, view, await and wait");
  const auto kind =
      std::find_if(kinds.begin(), kinds.end(), [&](auto each) { return block.has(each); }) - kinds.begin();
  if (kinds[kind] == "ask") require(block, "command", "an ask step");
  if (kinds[kind] == "await") {
    require(block, "path", "an await step");
    require(block, "in", "an await step");
  }
  into.push_back(readers[kind](block));
  block.finish("a step");
}

/// Who stands for many has a number, which its texts may name.
void put_number(std::string& into, const std::string& number) { fill_in(into, "n", number); }
void put_number(client_script& into, const std::string& number) {
  into.name += "-" + number;
  put_number(into.user, number);
  for (auto& step : into.steps) {
    if (auto* ask = std::get_if<ask_step>(&step)) put_number(ask->entity, number), put_number(ask->body, number);
    if (auto* view = std::get_if<view_step>(&step)) put_number(view->entity, number);
    if (auto* await = std::get_if<await_step>(&step)) put_number(await->entity, number);
  }
}

void read_clients(table_reader& root, plan& drawn) {
  for (auto& block : root.blocks("client")) {
    require(block, "name", "[[client]]");
    std::uint32_t count = 0;
    block.number("count", count, 1, 10'000);
    const auto path = "client/" + block.literal("name").value_or("");
    for (std::uint32_t i = 1; i <= std::max(count, 1U); ++i) {
      block.move_to(count == 0 ? path : path + "/" + std::to_string(i));
      client_script made;
      format::describe(block, made);
      auto steps = block.blocks("steps");
      for (auto& step : steps) read_step(step, made.steps);
      if (count > 0) put_number(made, std::to_string(i));
      root.note(part::client(made.name), block.where());
      for (std::size_t place = 0; place < steps.size(); ++place)
        root.note(part::step(made.name, place), steps[place].where());
      drawn.clients.push_back(std::move(made));
    }
    block.finish("[[client]]");
  }
}

void read_crowds(table_reader& root, plan& drawn, std::uint64_t seed) {
  if (!root.has("crowd")) return;
  const auto contracts = hosted_contracts(drawn.hosted);
  std::set<std::string> seen;
  for (auto& block : root.blocks("crowd")) {
    require(block, "type", "[[crowd]]");
    crowd wanted;
    wanted.type = block.literal("type").value_or("");
    block.move_to("crowd/" + wanted.type);
    format::describe(block, wanted);
    block.finish("[[crowd]]");
    if (const auto type = find_aggregate(wanted.type, contracts); !type)
      block.complain(block.place_of("type"), type.error().message);
    else if (!seen.insert(wanted.type).second)
      block.complain(block.place_of("type"),
                     "a crowd of \"" + wanted.type + "\" already exists; increase its users instead");
    else
      std::ranges::move(make_crowd(wanted, {contracts, drawn, seed, drawn.time.warm_up + drawn.time.chaos}),
                        std::back_inserter(drawn.clients));
  }
}

void read_faults(table_reader& root, plan& drawn) {
  std::map<std::string, std::size_t> seen;
  for (auto& block : root.blocks("fault")) {
    require(block, "do", "[[fault]]");
    const auto name = block.literal("do");
    if (!name) continue;
    const auto kind = std::find(format::fault_words.begin(), format::fault_words.end(), *name);
    if (kind == format::fault_words.end()) {
      block.complain(block.place_of("do"),
                     "there is no fault \"" + *name + "\"; " + suggestion(*name, format::fault_words));
      continue;
    }
    block.move_to("fault/" + *name + "/" + std::to_string(seen[*name]++));
    auto strikes = read_fault(block, static_cast<std::size_t>(kind - format::fault_words.begin()), drawn.time);
    for (auto& each : strikes) {
      root.note(part::fault(drawn.faults.size(), format::fault_kinds[each.what.index()]), block.where());
      drawn.faults.push_back(std::move(each));
    }
    block.finish("[[fault]] " + *name);
  }
}

void read_responses(table_reader& root, plan& drawn) {
  for (auto& block : root.blocks("service")) {
    require(block, "name", "[[service]]");
    root.note(part::response(drawn.responses.size()), block.where());
    format::describe(block, drawn.responses.emplace_back());
    block.finish("[[service]]");
  }
}

void read_recorded_tables(table_reader& root, plan& drawn) {
  for (auto& block : root.blocks("history")) {
    for (const auto key : {"entity", "events"}) require(block, key, "[[history]]");
    root.note(part::history(drawn.history.size()), block.where());
    format::describe(block, drawn.history.emplace_back());
    block.finish("[[history]]");
  }
  for (auto& block : root.blocks("query")) {
    require(block, "name", "[[query]]");
    root.note(part::query_result(drawn.query_results.size()), block.where());
    format::describe(block, drawn.query_results.emplace_back());
    block.finish("[[query]]");
  }
}

void read_expectations(table_reader& root, plan& drawn) {
  for (auto& block : root.blocks("expect")) {
    for (const auto key : {"entity", "path", "in"}) require(block, key, "[[expect]]");
    root.note(part::expectation(drawn.expectations.size()), block.where());
    format::describe(block, drawn.expectations.emplace_back());
    block.finish("[[expect]]");
  }
  for (auto& block : root.blocks("expect_calls")) {
    require(block, "service", "[[expect_calls]]");
    if (!block.has("min") && !block.has("max") && !block.has("distinct"))
      block.complain(block.where(), "[[expect_calls]] must have \"min\", \"max\" or \"distinct\"");
    root.note(part::call_expectation(drawn.call_expectations.size()), block.where());
    format::describe(block, drawn.call_expectations.emplace_back());
    block.finish("[[expect_calls]]");
  }
}

void in_order_of_the_file(std::vector<problem>& problems) {
  const auto order = [](const problem& of) { return std::tie(of.where.line, of.where.column, of.what); };
  std::sort(problems.begin(), problems.end(), [&](const auto& a, const auto& b) { return order(a) < order(b); });
  const auto same = [&](const auto& a, const auto& b) { return order(a) == order(b); };
  problems.erase(std::unique(problems.begin(), problems.end(), same), problems.end());
}

}  // namespace

read_file read_plan(const table& keys, std::uint64_t seed, const domain_list& hosted) {
  read_file made;
  reading all{.hosted = hosted, .seed = seed, .problems = {}, .places = {}, .known = {}};
  table_reader root(keys, {}, "", all);
  plan& drawn = made.drawn;
  drawn.hosted = hosted;
  read_head(root, made.head, drawn);
  read_exhaustive(root, made.head);
  drawn.scenario = made.head.name;
  drawn.seed = seed;
  read_section(root, "world", [&](auto& table) { format::describe_world(table, drawn); });
  all.nodes = drawn.where.nodes;
  all.clustered = drawn.where.clustered();
  read_section(root, "regions", [&](auto& table) { format::describe(table, drawn.where.regions); });
  read_section(root, "limits", [&](auto& table) { format::describe(table, drawn.bounds); });
  read_section(root, "sagas", [&](auto& table) { format::describe(table, drawn.saga_options); });
  read_section(root, "retention", [&](auto& table) { format::describe(table, drawn.ends); });
  read_section(root, "growth", [&](auto& table) { format::describe(table, drawn.growth); });
  read_section(root, "network", [&](auto& table) { format::describe(table, drawn.network); });
  read_section(root, "processor", [&](auto& table) { format::describe(table, drawn.processor); });
  read_section(root, "patience", [&](auto& table) { format::describe(table, drawn.clients_patience); });
  read_section(root, "phases", [&](auto& table) { format::describe(table, drawn.time); });
  read_clocks(root, drawn);
  read_responses(root, drawn);
  read_recorded_tables(root, drawn);
  const auto playbooks = playbooks_of(hosted);
  for (const auto* book : playbooks)
    for (const auto& kind : book->props) read_props(root, kind, drawn);
  read_clients(root, drawn);
  for (const auto* book : playbooks)
    if (book->read_players != nullptr) book->read_players(root, drawn, seed);
  read_crowds(root, drawn, seed);
  read_faults(root, drawn);
  read_expectations(root, drawn);
  root.finish("a scenario");
  in_order_of_the_file(all.problems);
  made.problems = std::move(all.problems);
  made.known = std::move(all.known);
  made.places = std::move(all.places);
  return made;
}

}  // namespace bv::sim
