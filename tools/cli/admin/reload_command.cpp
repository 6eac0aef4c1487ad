#include "tools/cli/admin/reload_command.hpp"

#include <boost/json.hpp>
#include <cstdio>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/admin/answers.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

void print_settings(const char* about, const json::array& names) {
  if (names.empty()) return;
  std::string all;
  for (const auto& name : names) (all += all.empty() ? "" : ", ") += name.as_string();
  std::printf("%s: %s\n", about, all.c_str());
}

}  // namespace

int run_reload_command(const question_options& options) {
  const auto data_dir = data_dir_of(options.node);
  if (!data_dir) return give_up("reload", data_dir.error());
  const auto said = ask_node(
      *data_dir, "reload", {}, [](const json::object&) {}, std::chrono::seconds{30});
  if (!said) return give_up("reload", said.error());
  if (options.json) {
    print_json(*said);
    return exit_done;
  }
  const auto& taken_up = said->at("taken_up").as_array();
  const auto& after_restart = said->at("after_restart").as_array();
  const auto* const warnings = said->if_contains("warnings");
  if (warnings)
    for (const auto& warning : warnings->as_array()) std::fprintf(stderr, "warning: %s\n", warning.as_string().c_str());
  if (taken_up.empty() && after_restart.empty())
    std::puts(warnings ? "there is no change to apply" : "the node is already using this config");
  print_settings("applied", taken_up);
  print_settings("after a restart", after_restart);
  return exit_done;
}

}  // namespace bv::tools
