#include "tools/cli/bv/contracts_command.hpp"

#include <CLI/CLI.hpp>
#include <boost/json.hpp>
#include <cstdio>
#include <filesystem>
#include <memory>

#include "base/schema/cluster/meanings.hpp"
#include "base/schema/evolution/compatibility.hpp"
#include "base/schema/shared_contracts.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "tools/server/node/data_folder/stored_contracts.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;
using schema::told::meanings;

struct contracts_options {
  domain_list hosted;
  std::string folder;  ///< a data folder or a backup; empty: what this program has
  bool json = false;
};

int refuse(const char* command, const error& why) {
  print_error(std::string("bv contracts ") + command, why);
  return why.kind == error_kind::invalid ? exit_usage : exit_failed;
}

/// Nothing if the folder does not tell. Error `no_data_folder`: it is neither a data folder nor a backup.
result<std::optional<meanings>> meanings_in(const std::string& folder) {
  std::error_code ignored;
  if (!std::filesystem::is_directory(folder + "/log", ignored))
    return failure(error_kind::invalid, "no_data_folder",
                   "this is neither a node's data directory nor a backup: it has no log", folder);
  return stored_meanings(folder);
}

void print_lines(const char* heading, const std::vector<std::string>& lines) {
  if (lines.empty()) return;
  std::printf("%s\n", heading);
  for (const auto& line : lines) std::printf("  %s\n", line.c_str());
}

void print_change(const std::string& folder, const schema::meaning_change& change) {
  std::printf(change.keeps_all()
                  ? "%s: this program can read all stored data of its compiled contracts; Lua and remote "
                    "types are not checked here, see also `bv node --check`\n"
                  : "%s: this program would misread the stored data\n",
              folder.c_str());
  print_lines("misread:", change.misread);
  print_lines("gone:", change.gone);
  print_lines("renamed, and still read:", change.renamed);
  print_lines("new in this program:", change.added);
  print_lines("not in this program, and kept:", change.unknown);
  if (!change.keeps_all())
    std::printf(
        "Keep the numbers and types of existing contract members and append new ones, or keep using the program that "
        "wrote the directory.\n");
}

int run_check(const contracts_options& asked) {
  const auto stored = meanings_in(asked.folder);
  if (!stored) return refuse("check", stored.error());
  const auto change = *stored
                          ? schema::compare(**stored, schema::meanings_of(own_contracts(*asked.hosted, asked.folder)))
                          : schema::meaning_change{};
  if (asked.json)
    std::printf("%s\n", json::serialize(json::object{{"told", stored->has_value()},
                                                     {"misread", json::value_from(change.misread)},
                                                     {"gone", json::value_from(change.gone)},
                                                     {"renamed", json::value_from(change.renamed)},
                                                     {"added", json::value_from(change.added)},
                                                     {"unknown", json::value_from(change.unknown)}})
                            .c_str());
  else if (*stored)
    print_change(asked.folder, change);
  else
    std::printf(
        "%s: has no record of its contracts, like all data of the first release; a node will start on it and record "
        "its own\n",
        asked.folder.c_str());
  return change.keeps_all() ? exit_done : exit_failed;
}

json::array names_of(const meanings& all, std::uint32_t shape) {
  json::array names;
  for (const auto& member : all.shapes.at(shape - 1).members) names.emplace_back(member.name);
  return names;
}

int run_show(const contracts_options& asked) {
  auto shown = asked.folder.empty() ? std::optional(schema::meanings_of(own_contracts(*asked.hosted))) : std::nullopt;
  if (!shown) {
    auto stored = meanings_in(asked.folder);
    if (!stored) return refuse("show", stored.error());
    shown = *std::move(stored);
  }
  if (!shown) {
    std::printf("%s: has no record of its contracts\n", asked.folder.c_str());
    return exit_done;
  }
  for (const auto& one : shown->aggregates) {
    const auto events = names_of(*shown, one.event), state = names_of(*shown, one.state);
    if (asked.json) {
      std::printf("%s\n",
                  json::serialize(json::object{{"name", one.name}, {"events", events}, {"state", state}}).c_str());
      continue;
    }
    std::printf("%s\n", one.name.c_str());
    for (const auto& [heading, names] : {std::pair("events", &events), std::pair("state", &state)}) {
      std::printf("  %-6s", heading);
      for (const auto& name : *names) std::printf(" %s", name.as_string().c_str());
      std::printf("\n");
    }
  }
  return exit_done;
}

struct compare_options {
  std::string released, current;
  bool json = false;
};

/// The contracts of a folder, as if it were called `name`: they import each other by that.
result<schema::contract_set> contracts_in(const std::string& folder, const std::string& name) {
  BV_ASSIGN(auto texts, schema::read_schema_texts(folder, name));
  texts.emplace("protocols/schema/bv.capnp", schema::shared_contracts::vocabulary);
  texts.emplace("protocols/schema/common.capnp", schema::shared_contracts::common);
  return schema::parse_contracts(texts);
}

int run_compare(const compare_options& asked) {
  const auto name = (std::filesystem::path(asked.current) / "").parent_path().filename().string();
  const auto current = contracts_in(asked.current, name);
  if (!current) return refuse("compare", current.error());
  std::error_code ignored;
  const bool is_released = std::filesystem::exists(asked.released, ignored);
  const auto released = is_released ? contracts_in(asked.released, name) : schema::contract_set{};
  if (!released) return refuse("compare", released.error());
  const auto found = schema::breaches(*released, *current);
  if (asked.json) {
    for (const auto& one : found)
      std::printf("%s\n", json::serialize(json::object{{"where", one.where}, {"what", one.what}}).c_str());
  } else if (!is_released) {
    std::printf("there is no %s: nothing is released, so any change is allowed\n", asked.released.c_str());
  } else {
    std::printf("%s", found.empty() ? "compatible with the stored data and clients of the release\n"
                                    : schema::describe(found).c_str());
  }
  return found.empty() ? exit_done : exit_failed;
}

}  // namespace

void add_contracts_commands(CLI::App& app, invocation& call) {
  auto* contracts = app.add_subcommand("contracts", "Show contracts and check their compatibility");
  contracts->require_subcommand(1);
  const auto add = [&](const char* name, const char* about, int (*act)(const contracts_options&), const char* folder) {
    const auto asked = std::make_shared<contracts_options>();
    asked->hosted = call.of.domains;
    auto* made = contracts->add_subcommand(name, about);
    made->add_flag("--json", asked->json, "Print the result as JSON");
    made->callback([=, &call] { call.run = [=] { return act(*asked); }; });
    return made->add_option("folder", asked->folder, folder);
  };
  add("check",
      "Check before an upgrade that this program can read a directory's data, and list incompatibilities.\n"
      "Exit code: 0 compatible, 1 incompatible, 2 usage. docs/operating/upgrading.md",
      run_check, "A backup, or the data directory of a running or stopped node")
      ->required();
  add("show", "List the aggregates with their events and state", run_show,
      "A data directory or a backup; default: this program's contracts");

  const auto folders = std::make_shared<compare_options>();
  auto* compare = contracts->add_subcommand(
      "compare", "List changes since a release that break stored data or clients; exit code 1 if there are any");
  compare->add_option("released", folders->released, "The directory with the released .capnp files")->required();
  compare->add_option("current", folders->current, "The directory with the current .capnp files")
      ->required()
      ->check(CLI::ExistingDirectory);
  compare->add_flag("--json", folders->json, "Print one JSON object per change");
  compare->callback([folders, &call] { call.run = [folders] { return run_compare(*folders); }; });
}

}  // namespace bv::tools
