#include "tools/cli/bv/manual_commands.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <memory>

#include "base/version.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/bv/manual/man_page.hpp"
#include "tools/cli/bv/manual/shell_completion.hpp"

namespace bv::tools {
namespace {

struct manual_options {
  std::string command;  ///< whose page; empty: the program's
  std::string out;      ///< a folder for all pages
};

int write_pages(const std::vector<man_page>& pages, const std::string& folder) {
  std::error_code problem;
  std::filesystem::create_directories(folder, problem);
  for (const auto& page : pages) {
    const auto path = folder + "/" + page.name + ".1";
    if (std::ofstream(path) << page.text) continue;
    std::fprintf(stderr, "bv man: can't write %s\n", path.c_str());
    return exit_failed;
  }
  std::printf("%zu pages in %s\n", pages.size(), folder.c_str());
  return exit_done;
}

int run_man_command(const outlined_command& program, const manual_options& asked) {
  const auto pages = man_pages(program, BV_VERSION);
  if (!asked.out.empty()) return write_pages(pages, asked.out);
  const auto name = asked.command.empty() ? program.name : program.name + "-" + asked.command;
  for (const auto& page : pages) {
    if (page.name != name) continue;
    std::fputs(page.text.c_str(), stdout);
    return exit_done;
  }
  std::fprintf(stderr, "bv man: there is no command '%s'; bv --help lists them\n", asked.command.c_str());
  return exit_usage;
}

}  // namespace

void add_manual_commands(CLI::App& app, invocation& call) {
  const auto shell = std::make_shared<std::string>();
  auto* completion = app.add_subcommand(
      "completion", "Print a script that completes this program's commands in a shell: source <(bv completion bash)");
  completion->add_option("shell", *shell, "The shell")->required()->check(CLI::IsMember({"bash", "zsh"}));
  completion->callback([shell, &app, &call] {
    call.run = [shell, &app] {
      const auto program = outline_of(app);
      std::fputs((*shell == "bash" ? bash_completion(program) : zsh_completion(program)).c_str(), stdout);
      return exit_done;
    };
  });

  const auto asked = std::make_shared<manual_options>();
  auto* man = app.add_subcommand("man", "Print a manual page: bv man ask | man -l -");
  man->add_option("command", asked->command, "The command; default: the program's main page");
  man->add_option("--out", asked->out, "Write all pages into this directory");
  man->callback(
      [asked, &app, &call] { call.run = [asked, &app] { return run_man_command(outline_of(app), *asked); }; });
}

}  // namespace bv::tools
