#include "tools/server/node/config/spelling.hpp"

#include <algorithm>

#include "base/text/split.hpp"
#include "tools/server/node/config/settings.hpp"

namespace bv::tools {
namespace {

/// A short name gets fewer edits, because it resembles too many others.
constexpr std::size_t variable_edits_max = 2, characters_per_edit = 6;
constexpr std::size_t suggested_variables_max = 4;
/// Edits that a misspelt key may be away from what it was meant to be.
constexpr std::size_t misspelling_max = 3;

std::size_t edits_between(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::size_t diagonal = row[0];
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t above = row[j];
      row[j] = std::min({above + 1, row[j - 1] + 1, diagonal + (a[i - 1] != b[j - 1])});
      diagonal = above;
    }
  }
  return row[b.size()];
}

}  // namespace

std::string nearest_name(std::string_view word, const std::vector<std::string>& known) {
  std::string best;
  std::size_t distance = std::min(misspelling_max, word.size() - (word.empty() ? 0 : 1)) + 1;
  for (const auto& candidate : known)
    if (const auto edits = edits_between(word, candidate); edits < distance) {
      distance = edits;
      best = candidate;
    }
  return best;
}

std::string advice_for_variable(const std::string& name, const std::deque<config::table>& tables) {
  constexpr std::string_view of_scripts[] = {"BV_KEY", "BV_PASSWORD", "BV_SOURCE", "BV_TOKEN", "BV_URL", "BV_USER"};
  if (std::ranges::count(of_scripts, name) > 0) return {};
  if (name == "BV_CONFIG" || name == "BV_CONFIG_FILE") return "name the file with --config";
  if (name == "BV_HOST" || name == "BV_PORT") return "did you mean BV_HTTP_LISTEN?";
  std::vector<std::string> misspelled, incomplete;
  for (const auto& table : tables) {
    const auto prefix = environment_name(table.name, "");
    const bool has_similar_section = name.starts_with(prefix.substr(0, std::string_view("BV_LOG").size()));
    for (const auto& key : table.keys) {
      const auto known = environment_name(table.name, key.name);
      if (edits_between(name, known) <= std::min(variable_edits_max, name.size() / characters_per_edit))
        misspelled.push_back(known);
      // The key is missing, or the section is missing or only starts correctly.
      const auto suffix = known.substr(prefix.size() - 1);
      if (name + "_" == prefix || name == "BV" + suffix || (has_similar_section && name.ends_with(suffix)))
        incomplete.push_back(known);
    }
  }
  if (!misspelled.empty()) return "did you mean " + nearest_name(name, misspelled) + "?";
  if (incomplete.empty()) return {};
  std::ranges::stable_sort(incomplete, {}, [&](const std::string& known) { return edits_between(name, known); });
  incomplete.resize(std::min(incomplete.size(), suggested_variables_max));
  return "did you mean " + join(incomplete, " or ") + "?";
}

}  // namespace bv::tools
