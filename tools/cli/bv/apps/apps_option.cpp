#include "tools/cli/bv/apps/apps_option.hpp"

#include "base/text/split.hpp"
#include "tools/cli/sim/find_scenario.hpp"

namespace bv::tools {
namespace {

result<program> with_checked_apps(const program& hosted, const app_names& names) {
  BV_ASSIGN(auto chosen, with_apps(hosted, names));
  BV_TRY(check_names(*chosen.domains));
  return chosen;
}

}  // namespace

CLI::Option* add_apps_option(CLI::App& command, program& hosted) {
  const auto choose = [&hosted](std::string list) {
    std::ranges::replace(list, ' ', ',');
    auto chosen = with_checked_apps(hosted, list == "none" || list == "[]" ? app_names() : split(list, ','));
    if (!chosen) throw CLI::ValidationError("--apps", chosen.error().message);
    hosted = *std::move(chosen);
  };
  return command.add_option_function<std::string>(
      "--apps", choose, "The applications to include, separated by commas, or none; as [node] apps");
}

result<program> with_apps_of_file(const program& hosted, const std::optional<app_names>& listed,
                                  const std::string& file) {
  if (!listed) return hosted;
  auto chosen = with_checked_apps(hosted, *listed);
  if (!chosen) return failure(chosen.error().kind, chosen.error().code, "apps: " + chosen.error().message, file);
  if (const auto& given = app_choice_of(*hosted.domains);
      given.is_explicit && given.on != app_choice_of(*chosen->domains).on)
    return failure(
        error_kind::invalid, "apps_differ",
        "the file has apps = " + to_toml_list(*listed) + ", but --apps has " + to_toml_list(given.on) + "; omit --apps",
        file);
  return chosen;
}

result<program> with_apps_of_scenario(const program& hosted, const std::string& scenario) {
  if (scenario.empty()) return hosted;
  BV_ASSIGN(const auto source, find_scenario_text(hosted.domains, scenario));
  BV_ASSIGN(const auto listed, sim::apps_of_scenario(source.text, source.file));
  return with_apps_of_file(hosted, listed, source.file);
}

}  // namespace bv::tools
