#include "tools/cli/bv/manual/wrong_command.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <string_view>
#include <vector>

#include "base/schema/nearest.hpp"

namespace bv::tools {
namespace {

std::vector<const CLI::App*> commands_of(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App* one) { return !one->get_name().empty(); });
}

/// As it would be typed; empty if there is none of that name further down.
std::string path_to(std::string_view name, const CLI::App& from, const std::string& before) {
  for (const auto* one : commands_of(from)) {
    const auto path = before + " " + one->get_name();
    if (one->get_name() == name) return path;
    if (auto below = path_to(name, *one, path); !below.empty()) return below;
  }
  return {};
}

std::string meant_by(const std::string& word, const CLI::App& at, const std::string& path) {
  if (auto below = path_to(word, at, path); !below.empty()) return below;
  std::vector<std::string> names;
  for (const auto* one : commands_of(at)) names.push_back(one->get_name());
  const std::vector<std::string_view> known(names.begin(), names.end());
  const auto near = schema::nearest_name(word, known);
  return near.empty() ? std::string() : path + " " + std::string(near);
}

}  // namespace

std::string wrong_command(const CLI::App& app) {
  const auto* at = &app;
  auto path = app.get_name();
  while (!at->get_subcommands().empty()) {
    at = at->get_subcommands().back();
    path += " " + at->get_name();
  }
  if (at->get_require_subcommand_min() == 0) return {};
  std::string there_are;
  for (const auto* one : commands_of(*at)) there_are += (there_are.empty() ? "" : ", ") + one->get_name();
  const auto words = at->remaining();
  if (words.empty()) return path + ": specify a subcommand: " + there_are;
  const auto named = std::ranges::find_if(words, [](const auto& one) { return !one.starts_with('-'); });
  const auto& word = named == words.end() ? words.front() : *named;
  const auto meant = meant_by(word, *at, path);
  return path + ": there is no `" + word + "`" + (meant.empty() ? "" : "; did you mean `" + meant + "`?") +
         "\nThere are: " + there_are;
}

}  // namespace bv::tools
