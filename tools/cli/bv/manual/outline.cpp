#include "tools/cli/bv/manual/outline.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>

namespace bv::tools {
namespace {

/// CLI11 describes a choice as `TEXT:{on,off}`.
std::vector<std::string> choices_in(const std::string& type_name) {
  const auto open = type_name.find('{'), close = type_name.find('}');
  std::vector<std::string> choices;
  if (open == type_name.npos || close == type_name.npos) return choices;
  for (auto from = open + 1; from <= close;) {
    const auto end = std::min(type_name.find(',', from), close);
    choices.push_back(type_name.substr(from, end - from));
    from = end + 1;
  }
  return choices;
}

outlined_option outline_of(const CLI::Option& option) {
  outlined_option made{.names = {},
                       .doc = option.get_description(),
                       .value = {},
                       .choices = {},
                       .usual = option.get_default_str(),
                       .required = option.get_required(),
                       .several = option.get_items_expected_max() > 1};
  for (const auto& name : option.get_lnames()) made.names.push_back("--" + name);
  for (const auto& name : option.get_snames()) made.names.push_back("-" + name);
  if (made.names.empty()) made.names.push_back(option.get_name(true));
  if (option.get_items_expected_max() == 0) return made;  // a flag
  const auto type = option.get_type_name();
  made.choices = choices_in(type);
  made.value = type.substr(0, type.find_first_of(": "));
  return made;
}

void add_options(outlined_command& to, const CLI::App& app) {
  for (const auto* option : app.get_options()) {
    auto& all = option->get_positional() ? to.arguments : to.options;
    auto one = outline_of(*option);
    // Each option group brings a --help of its own.
    if (std::ranges::find(all, one.names, &outlined_option::names) == all.end()) all.push_back(std::move(one));
  }
}

}  // namespace

outlined_command outline_of(const CLI::App& app) {
  outlined_command made{
      .name = app.get_name(), .doc = app.get_description(), .options = {}, .arguments = {}, .commands = {}};
  add_options(made, app);
  for (const auto* one : app.get_subcommands({})) {
    if (one->get_name().empty())
      add_options(made, *one);  // an option group
    else
      made.commands.push_back(outline_of(*one));
  }
  return made;
}

}  // namespace bv::tools
