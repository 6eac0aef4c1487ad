#include "tools/cli/sim/find_scenario.hpp"

#include <filesystem>
#include <fstream>
#include <sstream>
#include <vector>

#include "base/schema/nearest.hpp"
#include "base/text/byte_order_mark.hpp"
#include "sagas/engine/apps/app_choice.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/check_file.hpp"

namespace bv::tools {

result<sim::scenario> find_scenario(const domain_list& hosted, const std::string& file_or_name) {
  BV_ASSIGN(const auto source, find_scenario_text(hosted, file_or_name));
  BV_ASSIGN(auto found, sim::read_scenario(source.text, source.file, hosted));
  BV_TRY(sim::check_file(found));
  return found;
}

result<scenario_text> find_scenario_text(const domain_list& hosted, const std::string& file_or_name) {
  for (const auto& one : sim::shipped_scenarios(hosted))
    if (one.name == file_or_name) return scenario_text{std::string(one.text), std::string(one.file)};
  std::error_code ignored;
  if (std::ifstream from(file_or_name); from && !std::filesystem::is_directory(file_or_name, ignored)) {
    std::ostringstream text;
    text << from.rdbuf();
    if (is_utf16(text.str()))
      return failure(error_kind::invalid, "scenario_invalid", "its text is UTF-16: save it as UTF-8", file_or_name);
    return scenario_text{text.str(), file_or_name};
  }
  std::vector<std::string_view> names;
  for (const auto& one : sim::shipped_scenarios(hosted)) names.push_back(one.name);
  const auto close = schema::nearest_name(file_or_name, names);
  return failure(error_kind::not_found, "scenario_not_found",
                 "there is no file \"" + file_or_name + "\" and no shipped scenario of that name" +
                     (app_choice_of(*hosted).is_explicit ? " in the applications of --apps; " : "; ") +
                     (close.empty() ? "`bv sim list` lists them" : "did you mean \"" + std::string(close) + "\"?"));
}

}  // namespace bv::tools
