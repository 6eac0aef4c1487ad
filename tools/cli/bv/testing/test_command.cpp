#include "tools/cli/bv/testing/test_command.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <utility>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "tools/cli/bv/apps/apps_option.hpp"
#include "tools/server/lua/defined/core/script_log.hpp"
#include "tools/server/lua/defined/lua_files.hpp"
#include "tools/server/lua/defined/lua_source.hpp"
#include "tools/server/lua/testing/test_file.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/own_environment.hpp"

namespace bv::tools {
namespace {

struct test_command_options {
  program hosted;
  std::vector<std::string> paths = {}, lua_files = {};
  std::string config_file = {}, filter = {};
  bool verbose = false;
};

/// Prints the results as they arrive, and counts them.
class test_report {
 public:
  explicit test_report(bool verbose) : verbose_(verbose) {}

  /// A line that the current test has printed or logged.
  void add_output(std::string line) {
    if (output_.size() == output_lines_max) line = "(further lines are omitted)";
    if (output_.size() <= output_lines_max) output_.push_back(std::move(line));
  }

  void add_result(const std::string& file, const repl::test_result& test) {
    ++(test.fault ? failed_ : passed_);
    const auto output = std::exchange(output_, {});
    if (!test.fault && !verbose_) return;
    auto text = (test.fault ? "FAIL " : "ok   ") + repl::harmless(file + ": " + test.name);
    if (test.fault) text += "\n" + repl::harmless(text_of(*test.fault), repl::line_breaks::kept);
    for (const auto& line : output) text += "\n| " + repl::harmless(line);
    for (auto end = text.find('\n'); end != std::string::npos; end = text.find('\n', end + 1))
      text.insert(end + 1, "  ");
    std::printf("%s\n", text.c_str());
  }

  [[nodiscard]] std::size_t passed() const { return passed_; }
  [[nodiscard]] std::size_t failed() const { return failed_; }

 private:
  static constexpr std::size_t output_lines_max = 200;

  static std::string text_of(const error& fault) {
    if (fault.code == "expectation_failed") return fault.message;
    return fault.message + " (" + fault.code + (fault.context.empty() ? "" : ", " + fault.context) + ")";
  }

  const bool verbose_;
  std::vector<std::string> output_;
  std::size_t passed_ = 0, failed_ = 0;
};

result<std::vector<std::string>> test_files_in(const std::vector<std::string>& paths) {
  namespace fs = std::filesystem;
  std::vector<std::string> files;
  for (const auto& path : paths) {
    std::error_code problem;
    if (fs::is_regular_file(path, problem)) {
      files.push_back(path);
      continue;
    }
    const auto first = std::ssize(files);
    for (fs::recursive_directory_iterator entry(path, problem), end; !problem && entry != end; entry.increment(problem))
      if (entry->path().filename().string().ends_with("_test.lua")) files.push_back(entry->path().string());
    if (problem)
      return failure(error_kind::invalid, "file_unreadable",
                     problem.message() + "; name a test file, or a directory with *_test.lua files", path);
    std::sort(files.begin() + first, files.end());
  }
  return files;
}

/// The program's domains as a node would load them, except that `lua_files` ignore the stored data and log to `report`.
result<program> load_tested_program(const test_command_options& options, const node_config& config,
                                    const std::vector<std::string>& lua_files, test_report& report) {
  BV_ASSIGN(auto hosted, with_apps_of_file(options.hosted, config.node.apps, options.config_file));
  for (auto& source : hosted.sources)
    if (source.settings.name == repl::lua_source().settings.name)
      source.load = [lua_files, &report](const node_config&, const std::vector<domain>& compiled,
                                         const runtime::note_handler&) -> result<loaded_domains> {
        return repl::domains_of_files(
            lua_files, compiled, {}, [&report](const runtime::note& note) { report.add_output(repl::log_line(note)); });
      };
  return with_loaded_domains(std::move(hosted), config, [](const runtime::note&) {});
}

int refuse_tests(const error& why, int exit_code) {
  print_error("bv test", why);
  return exit_code;
}

int run_tests(test_command_options options) {
  if (options.paths.empty()) options.paths = {"tests"};
  if (options.config_file.empty() && options.lua_files.empty()) options.config_file = "node.toml";
  const auto files = test_files_in(options.paths);
  if (!files) return refuse_tests(files.error(), exit_usage);
  const auto config =
      options.config_file.empty() ? node_config{} : load_config(options.config_file, own_environment(), options.hosted);
  if (!config) {
    print_problem(tools::to_text(config.error()) + "bv test needs the definitions: pass --config FILE or --lua FILE\n");
    return exit_usage;
  }
  if (const auto checked = check_code_files_unambiguous(options.hosted, *config, options.config_file);
      !checked && options.lua_files.empty())
    return refuse_tests(checked.error(), exit_usage);
  const auto lua_files = options.lua_files.empty() ? repl::lua_files_of(*config) : options.lua_files;
  test_report report(options.verbose);
  const auto loaded = load_tested_program(options, *config, lua_files, report);
  if (!loaded) return refuse_tests(loaded.error(), exit_failed);
  for (const auto& file : *files) {
    const auto done = repl::run_test_file(
        file, *loaded->domains,
        {.module_directory = std::filesystem::path(lua_files.empty() ? file : lua_files.front()).parent_path().string(),
         .filter = options.filter,
         .print = [&](std::string line) { report.add_output(std::move(line)); },
         .finished = [&](const repl::test_result& test) { report.add_result(file, test); }});
    if (!done) report.add_result(file, {"the file does not load", done.error()});
  }
  if (report.passed() + report.failed() == 0)
    return refuse_tests({error_kind::not_found, "no_tests",
                         options.filter.empty() ? "no *_test.lua file there calls test(\"NAME\", function() … end)"
                                                : "no test has a name that contains this text",
                         options.filter.empty() ? options.paths.front() : options.filter},
                        exit_usage);
  std::printf("%zu passed, %zu failed\n", report.passed(), report.failed());
  return report.failed() == 0 ? exit_done : exit_failed;
}

}  // namespace

void add_test_command(CLI::App& app, const program& hosted, std::function<int()>& run) {
  if (!app.get_subcommands([](CLI::App* command) { return command->check_name("test"); }).empty()) return;
  const auto options = std::make_shared<test_command_options>(test_command_options{hosted});
  auto* test = app.add_subcommand("test",
                                  "Run given/when/then tests written in Lua, without a node. Exit code: 0 all passed, "
                                  "1 a test failed or a file does not load, 2 usage. docs/develop/lua-tests.md");
  test->add_option("paths", options->paths, "Test files, or directories with *_test.lua files; default: tests");
  test->add_option("--config", options->config_file,
                   "The config file that names the definitions; default: node.toml, unless --lua is given");
  test->add_option("--lua", options->lua_files,
                   "A file of definitions, in place of the config's [lua] files; repeatable")
      ->allow_extra_args(false);
  add_apps_option(*test, options->hosted);
  test->add_option("--filter", options->filter, "Run only the tests whose name contains this text");
  test->add_flag("--verbose", options->verbose, "Also list the tests that pass, with what they print and log");
  test->callback([options, &run] { run = [options] { return run_tests(*options); }; });
}

}  // namespace bv::tools
