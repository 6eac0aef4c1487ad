#include "tools/cli/bv/own/new_command.hpp"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <random>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/bv/one_shot.hpp"
#include "tools/cli/new/project.hpp"

namespace bv::tools {
namespace {

int run_new(const std::string& folder, project_wish wish) {
  std::error_code ignored;
  const auto place = (std::filesystem::absolute(folder, ignored) / "").lexically_normal().parent_path();
  wish.name = place.filename().string();
  std::random_device device;
  wish.contract_id = (std::uint64_t{device()} << 32) | device();
  // Meson would look for it from another folder.
  if (std::filesystem::is_directory(wish.git_url, ignored))
    wish.git_url = std::filesystem::canonical(wish.git_url, ignored);
  const auto done =
      make_project(wish).and_then([&](const project_files& files) { return write_project(files, place); });
  if (!done) return tell_failure("new", done.error(), false);
  std::printf(
      "Created %s. In its directory, run:\n\n"
      "  meson setup build && meson test -C build\n"
      "  build/%s node --config node.toml\n\n"
      "Its README.md describes the layout.\n",
      place.c_str(), wish.name.c_str());
  return exit_done;
}

}  // namespace

void add_new_command(CLI::App& app, invocation& call) {
  const auto folder = std::make_shared<std::string>();
  const auto wish = std::make_shared<project_wish>();
  auto* made = app.add_subcommand(
      "new", "Create a project with a contract, handlers, a saga, a read model and tests. docs/start/tutorial.md");
  made->add_option("folder", *folder, "A new or empty directory; its name becomes the program's name")->required();
  auto* git =
      made->add_option("--git", wish->git_url, "Build the platform from this Git repository if it is not installed");
  made->add_option("--revision", wish->git_revision, "A commit, tag or branch of that repository")
      ->capture_default_str()
      ->needs(git);
  made->callback([=, &call] { call.run = [=] { return run_new(*folder, *wish); }; });
}

}  // namespace bv::tools
