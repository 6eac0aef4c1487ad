#include "tools/repl/simulated/scenario_recording.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <utility>

#include "base/schema/json/json.hpp"
#include "base/schema/tombstone.hpp"
#include "protocols/rpc/waiting.hpp"
#include "protocols/rpc/wall_clock.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/check_scenario.hpp"
#include "sim/plan/scenario/write_scenario.hpp"
#include "sim/record/source.hpp"
#include "sim/run/run.hpp"

namespace bv::repl {
namespace {

using namespace std::chrono_literals;
namespace json = boost::json;

constexpr auto looked_up_within = 10s;
/// People pause for longer than that, programs hardly.
constexpr auto pause_min = 10ms;
constexpr auto afterwards = 10s;

duration rounded(std::chrono::steady_clock::duration time) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(time);
}

const schema::aggregate_contract* find(const std::vector<const schema::aggregate_contract*>& all,
                                       std::string_view type) {
  const auto found = std::ranges::find(all, type, [](const auto* one) { return std::string_view(one->name()); });
  return found == all.end() ? nullptr : *found;
}

std::string address_of(const entity_key& entity) { return std::string(entity.type_and_id()); }

json::object state_of(const schema::aggregate_contract& of, bytes_view state) {
  const auto text = schema::to_json(of.state(), state);
  return text ? json::parse(*text).as_object() : json::object{};
}

/// The status that was seen, for which the replay waits too; nothing if the entity has none.
std::optional<sim::client_step> wait_for(const schema::aggregate_contract& of, const deed& look) {
  const auto status = std::ranges::find(of.state().fields(), schema::kind::enumeration, &schema::field::of);
  if (status == of.state().fields().end()) return std::nullopt;
  const auto state = state_of(of, look.state);
  const auto* const value = state.if_contains(status->name);
  if (!value || !value->is_string()) return std::nullopt;
  return sim::await_step{.entity = address_of(look.entity),
                         .path = status->name,
                         .values = {std::string(value->get_string())},
                         .required = true};
}

std::optional<sim::client_step> ask_again(const schema::aggregate_contract& of, const deed& done) {
  const auto text = schema::to_json(of.command_root(), done.command);
  if (!text) return std::nullopt;
  const auto said = json::parse(*text).as_object();
  if (said.empty()) return std::nullopt;
  return sim::ask_step{.entity = address_of(done.entity),
                       .command = std::string(said.begin()->key()),
                       .body = json::serialize(said.begin()->value()),
                       .optional = done.refused.has_value()};
}

/// Somebody who looks until he sees something looks once in the replay: it waits by itself.
void add(std::vector<sim::client_step>& to, sim::client_step next) {
  const auto* const look = std::get_if<sim::await_step>(&next);
  auto* const before = to.empty() ? nullptr : std::get_if<sim::await_step>(&to.back());
  if (look && before && before->entity == look->entity)
    *before = *look;
  else
    to.push_back(std::move(next));
}

/// What the simulator reads of a node that has run, from one that a session speaks with.
class session_source final : public sim::event_source {
 public:
  explicit session_source(watched_client& node) : node_(node) {}

  result<std::vector<sim::recorded_event>> history(const entity_key& of, std::uint64_t after_version) override {
    BV_ASSIGN(
        const auto found,
        rpc::answer_to<std::vector<runtime::logged_event>>(
            [&](auto answer) { node_.history(of, after_version, events_max, std::move(answer)); }, looked_up_within));
    std::vector<sim::recorded_event> all;
    for (const auto& one : found) all.push_back({one.version, one.at, one.payload});
    return all;
  }
  result<std::optional<sim::recorded_state>> known_state(const entity_key& of) override {
    BV_ASSIGN(auto seen, rpc::answer_to<runtime::entity_view>(
                             [&](auto answer) { node_.view({.entity = of}, std::move(answer)); }, looked_up_within));
    if (seen.version == 0) return std::nullopt;
    return sim::recorded_state{seen.version, std::move(seen.state)};
  }
  result<std::vector<std::string>> sagas_like(const std::string&) override { return std::vector<std::string>{}; }

 private:
  static constexpr std::uint64_t events_max = 1000;
  watched_client& node_;
};

/// Whether a replay puts it in its place beforehand.
bool is_prop(const entity_key& entity, const domain_list& hosted) {
  return std::ranges::any_of(sim::playbooks_of(hosted), [&](const auto* book) {
    return std::ranges::any_of(book->props, [&](const auto& kind) { return kind.type == entity.type(); });
  });
}

}  // namespace

std::vector<sim::client_script> scripts_of(std::vector<deed> deeds, std::chrono::steady_clock::time_point begin,
                                           const std::vector<const schema::aggregate_contract*>& contracts) {
  std::ranges::stable_sort(deeds, {}, &deed::asked_at);
  std::vector<sim::client_script> people;
  std::map<std::string, std::chrono::steady_clock::time_point> free_from;
  for (const auto& one : deeds) {
    const auto* const of = find(contracts, one.entity.type());
    auto step = !of ? std::nullopt : one.command.empty() ? wait_for(*of, one) : ask_again(*of, one);
    if (!step) continue;
    auto who = std::ranges::find(people, one.principal, &sim::client_script::name);
    if (who == people.end()) {
      people.push_back({.name = one.principal, .user = {}, .start = rounded(one.asked_at - begin), .steps = {}});
      who = std::prev(people.end());
    } else if (const auto pause = rounded(one.asked_at - free_from[one.principal]);
               pause >= pause_min && !one.command.empty()) {
      add(who->steps, sim::wait_step{pause});
    }
    add(who->steps, *std::move(step));
    free_from[one.principal] = one.answered_at;
  }
  return people;
}

scenario_recording::scenario_recording(std::string path, watched_client& node, domain_list hosted)
    : path_(std::move(path)),
      node_(node),
      hosted_(std::move(hosted)),
      began_(std::chrono::steady_clock::now()),
      began_at_(rpc::wall_clock()) {
  node.watch([this](deed what) {
    const std::lock_guard lock(mutex_);
    deeds_.push_back(std::move(what));
  });
}

scenario_recording::~scenario_recording() { node_.watch({}); }

result<std::unique_ptr<scenario_recording>> scenario_recording::begin(std::string path, watched_client& node,
                                                                      domain_list hosted) {
  if (std::error_code ignored; std::filesystem::exists(path, ignored))
    return failure(error_kind::conflict, "file_exists", "the file already exists: choose a new name", path);
  return std::unique_ptr<scenario_recording>(new scenario_recording(std::move(path), node, std::move(hosted)));
}

/// What can be the same in another run: status, amounts, counts. What was there before has a past that the scenario has not.
result<std::vector<sim::expectation>> scenario_recording::expectations_of(const entity_key& entity,
                                                                          const domain_list& hosted) {
  std::vector<sim::expectation> all;
  const auto* const of = find(node_.aggregates(), entity.type());
  if (!of || is_prop(entity, hosted)) return all;
  BV_ASSIGN(const auto seen,
            rpc::answer_to<runtime::entity_view>(
                [&](auto answer) { node_.view({.entity = entity}, std::move(answer)); }, looked_up_within));
  if (seen.version == 0 || schema::is_gone(*of, seen.state)) return all;
  const auto state = state_of(*of, seen.state);
  const auto expect = [&](std::string path, const json::value& value) {
    all.push_back({address_of(entity),
                   std::move(path),
                   {value.is_string() ? std::string(value.get_string()) : json::serialize(value)}});
  };
  for (const auto& field : of->state().fields()) {
    const auto* const value = state.if_contains(field.name);
    if (!value || field.instant) continue;
    const bool is_money = field.of == schema::kind::structure && field.structure->name() == "Money";
    if (field.of == schema::kind::enumeration)
      expect(field.name, *value);
    else if (is_money)
      expect(field.name + ".minor", value->at("minor"));
    else if (schema::is_integer(field.of) && entity.type() != "saga")
      expect(field.name, *value);
  }
  return all;
}

result<std::vector<std::string>> scenario_recording::end() {
  node_.watch({});
  const auto lasted = std::chrono::steady_clock::now() - began_;
  std::vector<deed> deeds;
  {
    const std::lock_guard lock(mutex_);
    deeds = std::exchange(deeds_, {});
  }
  std::set<entity_key> dealt_with;
  for (const auto& one : deeds) dealt_with.insert(one.entity);

  sim::plan made{.hosted = hosted_, .scenario = std::filesystem::path(path_).stem().string()};
  made.clients = scripts_of(std::move(deeds), began_, node_.aggregates());
  if (made.clients.empty())
    return failure(error_kind::conflict, "nothing_recorded",
                   "no command was sent and no state was seen since the recording began");
  made.time.chaos = std::chrono::ceil<std::chrono::seconds>(lasted) + afterwards;
  made.processor.approve_percent = 100;
  session_source source(node_);
  for (const auto* book : sim::playbooks_of(made.hosted)) {
    if (book->props_for == nullptr) continue;
    BV_ASSIGN(auto some, book->props_for(source, made.clients, began_at_));
    std::ranges::move(some, std::back_inserter(made.props));
  }
  for (const auto& entity : dealt_with) {
    BV_ASSIGN(auto some, expectations_of(entity, made.hosted));
    std::move(some.begin(), some.end(), std::back_inserter(made.expectations));
  }
  if (const auto problems = sim::check_scenario(made); !problems.empty())
    return failure(error_kind::conflict, "record_no_scenario",
                   "the simulated node can't do this: " + describe(problems.front()), path_);

  // What still went on when the recording ended comes to its end in a replay.
  std::vector<std::string> notes;
  BV_ASSIGN(const auto first, sim::run(made, {}));
  std::erase_if(made.expectations, [&](const sim::expectation& one) {
    const auto begins = one.entity + " " + one.path + " is ";
    const auto differs = std::ranges::find_if(first.violations, [&](const auto& broken) {
      return broken.invariant == "expected" && broken.what.starts_with(begins);
    });
    if (differs == first.violations.end()) return false;
    notes.push_back("omitted from the expectations, because a replay ends differently: " + differs->what);
    return true;
  });
  for (const auto& broken : first.violations)
    if (broken.invariant != "expected") notes.push_back("a replay breaks " + broken.invariant + ": " + broken.what);
  std::ofstream file(path_);
  file << sim::write_scenario(made, {.about = "Recorded by bv repl.", .expected = {}});
  if (!file.flush()) return failure(error_kind::unavailable, "file_unwritable", "can't write it", path_);
  notes.push_back(path_ + " is complete; run it with: bv sim run " + path_);
  return notes;
}

}  // namespace bv::repl
