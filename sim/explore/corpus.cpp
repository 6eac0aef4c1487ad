#include "sim/explore/corpus.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/plan/scenario/check_file.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "sim/plan/scenario/write_scenario.hpp"

namespace bv::sim::explorer {
namespace {

/// A pick takes the most promising of so many random entries.
constexpr int tournament_size = 4;
/// Cheaper runs count as this, which is about the cost of their process.
constexpr double entry_cpu_seconds_min = 0.01;

/// Of equally rare ones, the first from index `start` on.
const sighting& rarest_of(const corpus_entry& entry, const coverage& covered, std::size_t start) {
  const auto* rarest = &entry.firsts[start];
  for (const auto& seen : entry.firsts)
    if (covered.runs_of(seen.feature) < covered.runs_of(rarest->feature)) rarest = &seen;
  return *rarest;
}

double promise_of(const corpus_entry& entry, const coverage& covered) {
  const auto uses = covered.runs_of(rarest_of(entry, covered, 0).feature) + entry.picks + 1;
  return 1 / (static_cast<double>(uses) * std::sqrt(std::max(entry.cpu_seconds, entry_cpu_seconds_min)));
}

}  // namespace

void corpus::add(const plan& what, const std::vector<sighting>& firsts, double cpu_seconds, const coverage& covered) {
  corpus_entry entry{.text = write_scenario(what), .firsts = {}, .cpu_seconds = cpu_seconds, .parsed = what};
  const auto kept = std::min(firsts.size(), firsts_max);
  for (std::size_t i = 1; i <= kept; ++i) entry.firsts.push_back(firsts[i * firsts.size() / kept - 1]);
  if (entries_.size() < entries_max) return entries_.push_back(std::move(entry));
  std::vector<double> promises;
  promises.reserve(entries_.size());
  for (const auto& other : entries_) promises.push_back(promise_of(other, covered));
  *(entries_.begin() + (std::ranges::min_element(promises) - promises.begin())) = std::move(entry);
}

void corpus::restore(corpus_entry entry) {
  if (entries_.size() < entries_max && !entry.firsts.empty()) entries_.push_back(std::move(entry));
}

std::optional<branch_point> corpus::pick(const coverage& covered, const domain_list& hosted,
                                         runtime::random_source& random) {
  while (!entries_.empty()) {
    auto* best = &entries_[random.below(entries_.size())];
    for (int round = 1; round < tournament_size; ++round) {
      auto& rival = entries_[random.below(entries_.size())];
      if (promise_of(rival, covered) > promise_of(*best, covered)) best = &rival;
    }
    if (!best->parsed) {
      auto parsed = parse_plan(best->text, hosted);
      if (!parsed) {
        entries_.erase(entries_.begin() + (best - entries_.data()));
        continue;
      }
      best->parsed = *std::move(parsed);
    }
    ++best->picks;
    const auto& parent = *best->parsed;
    const auto at = rarest_of(*best, covered, random.below(best->firsts.size())).at;
    // A feature of the recovery depends on the faults before it, and no fault can follow it.
    const auto chaos_end = parent.time.warm_up + parent.time.chaos;
    if (at < chaos_end) return branch_point{&parent, std::max(at, duration{})};
    return branch_point{&parent, std::chrono::floor<std::chrono::milliseconds>(chaos_end * random.fraction())};
  }
  return std::nullopt;
}

result<plan> parse_plan(const std::string& text, const domain_list& hosted) {
  BV_ASSIGN(const auto file, read_scenario(text, "explored.toml", hosted));
  BV_TRY(check_file(file));
  return draw(file, file.seeds.first);
}

}  // namespace bv::sim::explorer
