#include "tools/server/node/config/ignored_settings.hpp"

#include <algorithm>
#include <optional>

#include "tools/server/node/config/setting_rules.hpp"
#include "tools/server/node/config/settings.hpp"

namespace bv::tools {
namespace {

/// A config may list defaults, and may switch off what is off anyway.
bool expects_effect(const setting_index& settings, const std::string& table, const std::string& key) {
  return key == "enabled" ? settings.is_on(table) : settings.is_set(table, key);
}

std::optional<config::value> given_value(const node_config& config, const std::string& name) {
  const auto found = config.given.find(name);
  return found == config.given.end() ? std::nullopt : std::optional(found->second.value);
}

/// Whether the config already uses the table, so that its first start is over.
bool has_started_with(const node_config& config, const config::table& table, const config::key& key) {
  if (table.name == "cluster") return key.name == "shards" || config.cluster.wanted();
  return std::ranges::any_of(
      table.keys, [&](const config::key& other) { return config.given.contains(full_name(table, other.name)); });
}

const first_start_rule* find_first_start_rule(const config::table& table, const config::key& key) {
  for (const auto& rule : first_start_rules())
    if (rule.selected.has_table(table.name) && rule.selected.has_key(key.name)) return &rule;
  return nullptr;
}

}  // namespace

std::vector<std::string> settings_without_effect(const node_config& config, const program& hosted) {
  const setting_index settings(config, hosted);
  const auto rules = effect_rules();
  std::vector<std::string> warnings;
  for (const auto& table : settings.tables())
    for (const auto& key : table.keys) {
      const auto* const given = settings.given(table.name, key.name);
      if (!given || is_embedded(given->place) || !expects_effect(settings, table.name, key.name)) continue;
      const auto rule = std::ranges::find_if(rules, [&](const effect_rule& candidate) {
        return candidate.selected.has_table(table.name) && candidate.selected.has_key(key.name) &&
               candidate.holds(settings, table.name);
      });
      if (rule == rules.end()) continue;
      auto& warning = warnings.emplace_back(given->place);
      warning.append(": ").append(full_name(table, key.name)).append(" ").append(rule->outcome);
      warning.append(", because ").append(rule->reason);
    }
  return warnings;
}

config_changes compare_configs(const node_config& running, const node_config& next, const program& hosted) {
  config_changes changes;
  const auto before = values_of(running), after = values_of(next);
  for (const auto& table : with_subtables(tables_of(hosted), before, after))
    for (const auto& key : table.keys) {
      if (key.same(before, after)) continue;
      auto name = full_name(table, key.name);
      // A node that restarts itself replaces port 0 with the port that it had.
      if (!key.live && given_value(running, name) == given_value(next, name)) continue;
      const auto* const rule = find_first_start_rule(table, key);
      if (rule && has_started_with(running, table, key) && has_started_with(next, table, key))
        changes.ignored.push_back(
            name.append(" has changed, but it applies only at the first start; ").append(rule->remedy));
      else
        (key.live ? changes.live : changes.after_restart).push_back(std::move(name));
    }
  return changes;
}

}  // namespace bv::tools
