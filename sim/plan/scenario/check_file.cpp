#include "sim/plan/scenario/check_file.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>

#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/check_scenario.hpp"
#include "sim/plan/scenario/read_plan.hpp"

namespace bv::sim {
namespace {

/// What a file leaves to chance is in one of so many draws, mostly; of a crowd one must do.
constexpr std::uint64_t seeds_looked_at_max = 8;
constexpr std::size_t clients_of_a_crowd = 1000;

/// The context names a part of the plan, and maybe a field in it
/// behind a comma; a made-up client stands in no place of its own.
place place_in_file(std::string_view context, const noted_places& places) {
  for (auto part = context;; part = part.substr(0, part.rfind(','))) {
    if (const auto found = places.find(part); found != places.end()) return found->second;
    if (part.find(',') == part.npos) return {};
  }
}

}  // namespace

result<void> check_file(const scenario& from) {
  const auto& root = std::get<table>(from.source.root.is);
  std::vector<problem> problems;
  // Of many clients of one table, or many seeds, the first is told.
  std::set<std::tuple<std::uint32_t, std::uint32_t, std::string>> told;
  result<void> doubles;
  const auto last = std::min(from.seeds.last, from.seeds.first + seeds_looked_at_max - 1);
  for (auto seed = from.seeds.first; seed <= last; ++seed) {
    const auto read = read_plan(root, seed, from.hosted);
    if (doubles) doubles = check_service_doubles(read.drawn);
    auto found = check_scenario(read.drawn);
    std::ranges::move(check_by_domains(read.drawn), std::back_inserter(found));
    for (const auto& each : found) {
      const auto where = place_in_file(each.context, read.places);
      if (told.emplace(where.line, where.column, each.message).second)
        problems.push_back({where, each.message + " (" + each.context + ")"});
    }
    if (read.drawn.clients.size() > clients_of_a_crowd) break;
  }
  if (problems.empty()) return doubles;
  std::ranges::stable_sort(problems, {},
                           [](const problem& one) { return std::pair(one.where.line, one.where.column); });
  return invalid_scenario(problems, from.file);
}

}  // namespace bv::sim
