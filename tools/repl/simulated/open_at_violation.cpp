#include "tools/repl/simulated/open_at_violation.hpp"

#include <algorithm>

#include "sim/hunt/campaign.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "sim/trace/render_text.hpp"
#include "sim/trace/time_text.hpp"
#include "sim/trace/visible_text.hpp"

namespace bv::repl {
namespace {

constexpr std::size_t lines_before_violation_max = 20;

/// Whether all that happens up to and at `moment` has happened.
bool has_passed(sim::world& world, timestamp moment) {
  if (world.time().now() != moment) return world.time().now() > moment;
  const auto next = world.time().next();
  return (!next || *next > moment) && std::ranges::all_of(world.nodes(), [](const auto& node) { return node->idle(); });
}

/// `length`: the virtual time of the whole run.
std::string advance_to_violation(sim::runner& run, const sim::violation& wanted, duration length,
                                 std::uint64_t steps_max) {
  const auto began = run.where().time().now();
  const bool names_earlier_time = wanted.at < began + length;
  const auto is_reported = [&] {
    return std::ranges::count(run.violations(), wanted.invariant, &sim::violation::invariant) > 0;
  };
  // The REPL has no limit of steps, so it does not report `runaway`.
  const auto is_reached = [&] {
    return (names_earlier_time && has_passed(run.where(), wanted.at)) ||
           (wanted.invariant == "runaway" && run.where().steps() > steps_max);
  };
  run.advance_to_pause([&] { return is_reported() || is_reached(); });

  const std::span lines = run.what_happened().lines();
  const auto* const place = is_reported()  ? "at the violation"
                            : is_reached() ? "at the time of the violation, which the final checks detect"
                                           : "before the final checks, which detect the violation";
  return sim::render_timeline(
             {.beginning = began, .lines = lines.last(std::min(lines.size(), lines_before_violation_max))}, false) +
         "stopped at " + sim::offset_text(run.where().time().now() - began) + ", " + place + ":\n  " +
         sim::visible_line(wanted.invariant + ": " + wanted.what) + "\n";
}

}  // namespace

result<world_at_violation> open_at_violation(const sim::scenario& scenario, std::uint64_t seed) {
  constexpr auto tier = sim::storage_tier::memory;  // the REPL has no folder, and both tiers give the same run
  sim::seed_outcome outcome;
  BV_TRY(sim::run_seeds(scenario, {seed, seed}, {.tier = tier}, [&](const sim::seed_outcome& ended) {
    outcome = ended;
    return true;
  }));
  if (outcome.ok())
    return failure(error_kind::invalid, "no_violation", "seed " + std::to_string(seed) + " violates no invariant",
                   scenario.file);
  auto wanted = std::ranges::find(outcome.violations, scenario.expected.violation, &sim::violation::invariant);
  if (wanted == outcome.violations.end()) wanted = outcome.violations.begin();
  if (outcome.breaks("crashes") || outcome.breaks("ends"))
    return failure(error_kind::internal, "world_failed", "the REPL would not survive this run: " + wanted->what);

  auto failing = sim::apply(sim::draw(scenario, seed), outcome.failed_at);
  failing.where.tier = tier;
  world_at_violation opened;
  BV_ASSIGN(opened.world, simulated_world::begin(failing));
  opened.world->drive([&](sim::runner& run) {
    opened.report = advance_to_violation(run, *wanted, outcome.virtual_time, failing.steps_max);
  });
  return opened;
}

}  // namespace bv::repl
