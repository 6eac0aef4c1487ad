#include "tools/server/node/operations/config_reload.hpp"

#include <algorithm>
#include <set>
#include <span>

#include "tools/server/node/config/own_environment.hpp"
#include "tools/server/node/config/settings.hpp"

namespace bv::tools {
namespace {

constexpr std::size_t logged_problems_max = 20;

std::string list_of(const std::vector<std::string>& words) {
  std::string text;
  for (const auto& word : words) text += (text.empty() ? "" : ", ") + word;
  return text;
}

/// Adds the subtables and free keys that either config has, at any depth.
std::vector<config::table> with_subtables(const std::vector<config::table>& tables, const config::values& before,
                                          const config::values& after) {
  auto all = tables;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (!all[i].subtable_names) continue;
    const auto table = all[i];  // a copy, because the list grows
    std::set<std::string> names;
    for (const auto* values : {&before, &after})
      for (auto& name : table.subtable_names(*values)) names.insert(std::move(name));
    for (const auto& name : names)
      if (table.free_key)
        all[i].keys.push_back(table.free_key(name, config::kind::text));
      else if (auto subtable = table.subtable(name))
        all.push_back(*std::move(subtable));
  }
  return all;
}

}  // namespace

result<config_reload::outcome> config_reload::run() {
  const std::lock_guard lock(one_at_a_time_);
  const auto next = load_config(running_.file, own_environment(), of_);
  if (!next) {
    const auto& problems = next.error();
    for (const auto& each : std::span(problems).first(std::min(problems.size(), logged_problems_max)))
      log_.write(log_level::error, "config", each.message, {{"place", each.context}, {"code", each.code}});
    log_.write(log_level::error, "config", "the previous config stays in effect",
               {{"problems", std::to_string(problems.size())}});
    return failure(error_kind::invalid, "bad_config", "the previous config stays in effect:\n" + to_text(problems));
  }
  outcome seen{.file = running_.file, .taken_up = {}, .after_restart = {}};
  const auto now = values_of(running_), then = values_of(*next);
  for (const auto& table : with_subtables(tables_of(of_), now, then))
    for (const auto& key : table.keys)
      if (!key.same(now, then))
        (key.live ? seen.taken_up : seen.after_restart).push_back("[" + table.name + "] " + key.name);
  take_up_(*next);
  log_.write(log_level::info, "config", "reloaded",
             {{"file", seen.file.empty() ? "embedded default" : seen.file},
              {"taken_up", list_of(seen.taken_up)},
              {"after_restart", list_of(seen.after_restart)}});
  return seen;
}

}  // namespace bv::tools
