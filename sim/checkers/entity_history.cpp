#include "sim/checkers/entity_history.hpp"

#include <map>
#include <set>

namespace bv::sim {

std::string text_of(const operation& asked) {
  auto text = asked.client + "'s " + (asked.command.empty() ? "view" : asked.command);
  if (const auto* said = std::get_if<operation::accepted>(&asked.outcome))
    text += ", accepted as version " + std::to_string(said->version);
  if (const auto* said = std::get_if<operation::seen>(&asked.outcome))
    text += " of version " + std::to_string(said->version);
  if (const auto* said = std::get_if<operation::refused>(&asked.outcome)) text += ", rejected with " + said->why.code;
  return text + ", between " + to_rfc3339(asked.invoked) + " and " + to_rfc3339(asked.returned);
}

std::string text_of(const committed_record& record) {
  return "version " + std::to_string(record.what->version) + ", committed at " + to_rfc3339(record.at);
}

std::vector<operation> merged(const std::vector<const operation*>& all) {
  std::vector<operation> kept;
  std::map<std::string, std::size_t> by_id;
  for (const auto* one : all) {
    const bool may_be_copy = !one->command_id.empty() && !std::holds_alternative<operation::refused>(one->outcome);
    const auto [first, fresh] =
        may_be_copy ? by_id.try_emplace(one->command_id, kept.size()) : std::pair(by_id.end(), true);
    if (fresh) {
      kept.push_back(*one);
      continue;
    }
    auto& into = kept[first->second];
    if (std::holds_alternative<operation::unknown>(one->outcome)) continue;
    const bool first_answer = std::holds_alternative<operation::unknown>(into.outcome);
    into.returned = first_answer ? one->returned : std::min(into.returned, one->returned);
    into.outcome = one->outcome;
  }
  return kept;
}

std::vector<committed_record> by_others(
    const entity_history& of, const std::vector<operation>& asked,
    const std::function<bool(const operation& asked, const observed_record& record)>& stands_for) {
  std::multimap<hash128_value, const operation*> by_id;
  for (const auto& one : asked)
    if (!one.command_id.empty()) by_id.emplace(hash128(one.command_id), &one);
  std::vector<committed_record> others;
  std::set<const operation*> found;
  for (const auto& record : of.records) {
    const auto [first, last] = by_id.equal_range(record.what->command_id);
    const auto mine = std::find_if(first, last, [&](const auto& one) {
      return !found.contains(one.second) && stands_for(*one.second, *record.what);
    });
    if (mine == last)
      others.push_back(record);
    else
      found.insert(mine->second);
  }
  return others;
}

bool answered_with(const operation& asked, const observed_record& record) {
  const auto* said = std::get_if<operation::accepted>(&asked.outcome);
  return said && said->version == record.version;
}

}  // namespace bv::sim
