#include "tools/repl/simulated/simulated_world.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <limits>
#include <utility>

#include "sim/plan/scenario/check_scenario.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "sim/plan/table_writer.hpp"
#include "sim/trace/time_text.hpp"
#include "tools/repl/simulated/library.hpp"

namespace bv::repl {
namespace {

namespace json = boost::json;

constexpr std::size_t lines_told_max = 100;

/// A value of a [[fault]] block as a scenario file has it. Numbers, true and false are alike in JSON and TOML.
std::string toml(const json::value& what) {
  if (what.is_string()) return sim::table_writer::quoted(what.get_string());
  std::string text;
  if (const auto* const list = what.if_array()) {
    for (const auto& one : *list) text.append(text.empty() ? "" : ", ").append(toml(one));
    return "[" + text + "]";
  }
  if (const auto* const table = what.if_object()) {
    for (const auto& [key, value] : *table)
      text.append(text.empty() ? "" : ", ").append(key).append(" = ").append(toml(value));
    return "{ " + text + " }";
  }
  return json::serialize(what);
}

json::object line_of(const sim::trace_line& one, timestamp began) {
  return {{"time", sim::offset_text(std::max(one.at - began, duration{}))},
          {"what", to_string(one.kind)},
          {"where", one.where},
          {"happened", one.what}};
}

}  // namespace

simulated_world::simulated_world(sim::plan what)
    : what_([&] {
        what.steps_max = std::numeric_limits<std::uint64_t>::max();  // Ctrl-C is there for that
        return std::move(what);
      }()) {
  run_ = std::make_unique<sim::runner>(what_, sim::run_options{.tracing = {.keep = true}, .folder = {}});
  run_->on_record = [this](const sim::observed_record& record) {
    if (record.node == 0) events_.add(record);
  };
}

result<std::unique_ptr<simulated_world>> simulated_world::begin(sim::plan what) {
  std::unique_ptr<simulated_world> made(new simulated_world(std::move(what)));
  BV_ASSIGN(const bool begun, made->run_->begin());
  if (!begun)
    return failure(error_kind::internal, "world_failed",
                   "the simulation failed to start: " + made->run_->violations().front().what);
  made->began_ = made->run_->where().time().now();
  made->told_ = made->run_->what_happened().lines().size();
  return made;
}

std::unique_ptr<rpc::node_client> simulated_world::connect(std::string principal) {
  return std::make_unique<simulated_client>(simulated_place{what_, *run_, events_, over_}, std::move(principal));
}

void simulated_world::drive(const std::function<void(sim::runner&)>& advance) {
  advance(*run_);
  told_ = run_->what_happened().lines().size();
}

duration simulated_world::since_begin() const { return run_->where().time().now() - began_; }

std::chrono::steady_clock::time_point simulated_world::now() const {
  return std::chrono::steady_clock::time_point(
      std::chrono::duration_cast<std::chrono::steady_clock::duration>(since_begin()));
}

std::chrono::steady_clock::time_point simulated_world::end() const {
  return std::chrono::steady_clock::time_point(sim::worlds_end - began_);
}

// One call for the whole wait, because each call begins a phase, in which suspensions start short again.
void simulated_world::pass(std::chrono::steady_clock::time_point until, const std::function<bool()>& enough) {
  run_->advance_until(began_ + until.time_since_epoch(), enough);
}

json::array simulated_world::told() {
  const auto& lines = run_->what_happened().lines();
  const auto from = std::max(std::exchange(told_, lines.size()), lines.size() - std::min(lines.size(), lines_told_max));
  json::array all;
  for (auto i = from; i < lines.size(); ++i) all.push_back(line_of(lines[i], began_));
  return all;
}

/// Until so many more things have happened that are worth a line; an hour without any is enough.
result<json::value> simulated_world::step(std::uint64_t count) {
  const auto& lines = run_->what_happened().lines();
  const auto wanted = lines.size() + count;
  run_->advance_until(run_->where().time().now() + std::chrono::hours{1}, [&] { return lines.size() >= wanted; });
  return told();
}

/// Written as in a scenario file, and read by who reads those.
result<json::value> simulated_world::strike(std::string_view kind, const json::object& how) {
  if (over_) return failure(error_kind::conflict, "world_over", "the simulation has ended");
  std::string text = "name = \"by-hand\"\n[world]\nnodes = " + std::to_string(what_.where.nodes) +
                     (what_.where.clustered() ? "\nreplicas = " + std::to_string(what_.where.replicas) : "") +
                     "\n[[fault]]\nat = \"0s\"\ndo = " + sim::table_writer::quoted(kind) + "\n";
  for (const auto& [key, value] : how) text.append(key).append(" = ").append(toml(value)).append("\n");
  BV_ASSIGN(const auto read, sim::read_scenario(text, "sim.fault", what_.hosted));
  const auto drawn = sim::draw(read, what_.seed);
  if (const auto problems = sim::check_scenario(drawn); !problems.empty()) return failure(problems.front());
  for (const auto& one : drawn.faults) run_->strike(one);
  return told();
}

json::array simulated_world::nodes() {
  json::array all;
  for (const auto& one : run_->where().nodes()) {
    json::array leads;
    for (std::uint16_t shard = 0; shard < what_.where.shards; ++shard)
      if (one->leads(storage::shard_id{shard})) leads.push_back(shard);
    all.push_back({{"name", one->name()}, {"up", one->up()}, {"serving", one->serving()}, {"leads", std::move(leads)}});
  }
  return all;
}

json::array simulated_world::violations() const {
  json::array all;
  for (const auto& one : run_->violations()) all.push_back({{"invariant", one.invariant}, {"what", one.what}});
  return all;
}

/// As `bv sim run` ends: all is mended, comes to rest, and is judged.
result<json::value> simulated_world::finish() {
  if (std::exchange(over_, true)) return failure(error_kind::conflict, "world_over", "the simulation has ended");
  const auto outcome = run_->end();
  json::array broken;
  for (const auto& one : outcome.violations) broken.push_back({{"invariant", one.invariant}, {"what", one.what}});
  return json::object{
      {"verdict", outcome.ok() ? "ok" : "failed"}, {"sagasEnded", outcome.sagas_ended}, {"broken", std::move(broken)}};
}

session_extension simulated_world::extension() {
  using arguments = json::array;
  session_extension made;
  made.library = simulated_library;
  made.functions = {
      {"told", [this](const arguments&) -> result<json::value> { return told(); }},
      {"step",
       [this](const arguments& given) {
         return step(given.empty() || !given[0].is_int64()
                         ? 1
                         : static_cast<std::uint64_t>(std::max<std::int64_t>(given[0].get_int64(), 1)));
       }},
      {"fault",
       [this](const arguments& given) -> result<json::value> {
         const bool sound = !given.empty() && given[0].is_string() &&
                            (given.size() == 1 || given[1].is_object() || given[1].is_null());
         if (!sound)
           return failure(error_kind::invalid, "wrong_type",
                          "sim.fault takes the kind and keys of a scenario's [[fault]]: sim.fault(\"crash\", {node = "
                          "\"n1\", down = \"2s\"})");
         return strike(given[0].get_string(),
                       given.size() == 2 && given[1].is_object() ? given[1].get_object() : json::object{});
       }},
      {"nodes", [this](const arguments&) -> result<json::value> { return nodes(); }},
      {"broken", [this](const arguments&) -> result<json::value> { return violations(); }},
      {"finish", [this](const arguments&) { return finish(); }},
      {"time",
       [this](const arguments&) -> result<json::value> {
         return std::chrono::duration<double>(since_begin()).count();
       }},
      {"date",
       [this](const arguments&) -> result<json::value> {
         return json::string(to_rfc3339(run_->where().time().now()));
       }},
      {"give_up", [](const arguments&) -> result<json::value> {
         return failure(error_kind::timeout, "run_timeout", "the condition was not met within the time limit");
       }}};
  return made;
}

}  // namespace bv::repl
