#include "tools/cli/bv/own/new_command.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <random>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/new/project.hpp"
#include "tools/server/processes/child_process.hpp"

namespace bv::tools {
namespace {

/// So that an editor has the types before the first build.
result<void> write_first_sdk(const std::filesystem::path& project) {
  BV_TRY(processes::run_program(
      {.arguments = {"handler", "ts", "--config", "node.toml", "--out", "src/bv.ts"}, .folder = project.string()}));
  return {};
}

std::string first_commands(const project_wish& wish) {
  if (wish.language == project_language::lua) return "  bv test\n  bv dev\n";
  if (wish.language == project_language::typescript) return "  npm install\n  bv dev\n";
  return "  meson setup build && meson test -C build\n  build/" + wish.name + " node --config node.toml\n";
}

int run_new(const std::string& folder, project_wish wish) {
  std::error_code ignored;
  const auto place = (std::filesystem::absolute(folder, ignored) / "").lexically_normal().parent_path();
  wish.name = place.filename().string();
  std::random_device device;
  wish.contract_id = (std::uint64_t{device()} << 32) | device();
  // Meson would look for it from another folder.
  if (std::filesystem::is_directory(wish.git_url, ignored))
    wish.git_url = std::filesystem::canonical(wish.git_url, ignored);
  auto done = make_project(wish).and_then([&](const project_files& files) { return write_project(files, place); });
  if (done && wish.language == project_language::typescript) done = write_first_sdk(place);
  if (!done) return tell_failure("new", done.error(), false);
  std::printf("Created %s. In its directory, run:\n\n%s\nIts README.md describes the layout.\n", place.c_str(),
              first_commands(wish).c_str());
  return exit_done;
}

}  // namespace

void add_new_command(CLI::App& app, invocation& call) {
  const auto folder = std::make_shared<std::string>();
  const auto wish = std::make_shared<project_wish>();
  auto* made = app.add_subcommand("new",
                                  "Create a project with an aggregate, a saga, a read model and tests; in C++ unless a "
                                  "flag says otherwise. docs/start/first-service.md");
  made->add_option("folder", *folder, "A new or empty directory; its name becomes the program's name")->required();
  auto* git =
      made->add_option("--git", wish->git_url, "Build the platform from this Git repository if it is not installed");
  made->add_option("--revision", wish->git_revision, "A commit, tag or branch of that repository")
      ->capture_default_str()
      ->needs(git);
  auto* lua =
      made->add_flag_callback(
              "--lua", [wish] { wish->language = project_language::lua; }, "Create a Lua project, which `bv dev` runs")
          ->excludes(git);
  made->add_flag_callback(
          "--typescript", [wish] { wish->language = project_language::typescript; },
          "Create a TypeScript project, which `bv dev` runs")
      ->excludes(git)
      ->excludes(lua);
  made->callback([=, &call] { call.run = [=] { return run_new(*folder, *wish); }; });
}

}  // namespace bv::tools
