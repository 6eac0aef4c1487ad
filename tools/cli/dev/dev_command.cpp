// A reload replaces the node's process, so the code runs exactly as under `bv node`:
//
//   a file changes -> build -> load the code -> stop the old node -> start the new one
//                       |            |                                     | fails
//                       +------------+--> the old node keeps serving       +--> start the old code from a snapshot
//
// Loading finds the common mistakes. `bv node --check` would find a few more, such as conflicting routes, but takes
// longer than the start that also finds them. Only a start can tell whether a change fits the stored data, because a
// node that stops takes back the contract changes that no stored event needs (contract_rollback.hpp).
#include "tools/cli/dev/dev_command.hpp"

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <optional>
#include <thread>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "protocols/rpc/server/settings.hpp"
#include "tools/cli/client/dev_marker.hpp"
#include "tools/cli/dev/dev_server.hpp"
#include "tools/cli/dev/typescript_builder.hpp"
#include "tools/server/node/data_folder/temporary_folder.hpp"

namespace bv::tools::dev {
namespace {

constexpr std::chrono::milliseconds scan_interval{50};
/// A save can take several writes, so the files must be unchanged for this long.
constexpr std::chrono::milliseconds settle_interval{15};
/// Of a version whose node or handler ends by itself.
constexpr int restarts_max = 3;

void announce(const std::string& text) { print_problem("bv dev: " + text + "\n"); }

/// The output of a step stays as it is, so that editors find the file and line at the start of a line.
void announce(const error& why) {
  if (why.code == "step_failed") return print_problem(why.message);
  announce(why.context.empty() ? why.message : why.context + ": " + why.message);
}

class supervisor {
 public:
  supervisor(const program& platform, dev_marker& marker, std::string scratch_dir)
      : platform_(platform), marker_(marker), scratch_dir_(std::move(scratch_dir)) {}

  void run() {
    reload();
    while (!stop_requested()) {
      if (wait_for_change())
        reload();
      else if (server_)
        restart_if_ended();
      report_replay_check();
    }
  }

 private:
  bool wait_for_change() {
    auto seen = stamps_;
    for (auto pause = scan_interval; !stop_requested(); pause = settle_interval) {
      std::this_thread::sleep_for(pause);  // tidy-allow: sleep: the files are polled
      auto now = scan_sources(scope_);
      if (now == seen) return seen != stamps_;
      seen = std::move(now);
    }
    return false;
  }

  result<code_version> prepare() {
    stamps_ = scan_sources(scope_);
    code_version next;
    BV_ASSIGN(next.project, read_project(platform_));
    const auto config_stamp = stamps_.files.find(std::filesystem::absolute(config_file).string());
    scope_ = next.project.scope;
    auto stamps = scan_sources(scope_);
    // If the config was saved again since it was read, the old stamp causes another reload.
    if (config_stamp != stamps_.files.end()) stamps.files[config_stamp->first] = config_stamp->second;
    next.stamps = stamps_ = std::move(stamps);
    if (!stamps_.is_complete)
      announce(fmt::format("warning: only the first {} files of the project are watched", scanned_entries_max));
    if (next.project.handler) {
      BV_ASSIGN(next.main_module, typescript_.build(*next.project.handler, stamps_, scratch_dir_));
    }
    BV_TRY(check_code(platform_, next.project.config, scratch_dir_ + "/no-data"));
    next.snapshot = source_snapshot::read(scope_);
    BV_ASSIGN(next.sockets, open_sockets(next.project, current_ ? current_->sockets : listening_sockets()));
    return next;
  }

  void reload() {
    const auto began = std::chrono::steady_clock::now();
    auto next = prepare();
    if (stop_requested() || scan_sources(scope_) != stamps_) return;  // the result is outdated
    if (!next) return announce_failure(next.error());
    const auto previous_address = current_ ? current_->http_address() : "";
    const bool is_first = !current_;
    replay_check_.reset();
    server_.reset();
    if (const auto started = start(*next, ""); !started) {
      if (stop_requested()) return;
      announce(started.error());
      restore();
      return announce_state();
    }
    current_ = *std::move(next);
    restarts_ = 0;
    const auto took = std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
    auto text = fmt::format("{} in {} ms", is_first ? "started" : "reloaded", took.count());
    if (const auto address = current_->http_address(); address != previous_address && !address.empty())
      text += fmt::format(", serving {0}://{1} (API: /docs, console: /console)",
                          current_->project.uses_tls ? "https" : "http", address);
    announce(text);
    if (is_first) announce("save a file to reload, run `bv repl` in this directory to attach, press Ctrl-C to stop");
    start_replay_check();
  }

  [[nodiscard]] static std::string node_socket(const code_version& version) {
    std::error_code ignored;
    return std::filesystem::absolute(rpc::socket_of(version.project.scope.data_dir), ignored);
  }

  /// It runs beside the new version, so it does not delay the reload. A waiting run breaks only when it wakes.
  void start_replay_check() {
    auto started = observed_process::start(
        {.arguments = {"sagas", "check", "--config", config_file, "--connect", node_socket(*current_)}});
    if (started) replay_check_ = *std::move(started);
  }

  void report_replay_check() {
    const auto end = replay_check_ ? replay_check_->wait({}) : std::nullopt;
    if (!end) return;
    if (end->code == exit_failed) {
      announce("warning: `bv sagas check` failed for this version:");
      print_problem(replay_check_->take_output());
    }
    replay_check_.reset();
  }

  result<void> start(const code_version& version, const std::string& directory) {
    marker_.publish(node_socket(version));
    BV_ASSIGN(server_, dev_server::start(version, directory));
    return {};
  }

  result<void> start_current() {
    if (current_->stamps == scan_sources(scope_)) return start(*current_, "");
    const auto target = scratch_dir_ + "/previous";
    std::error_code ignored;
    std::filesystem::remove_all(target, ignored);
    BV_ASSIGN(const auto directory, current_->snapshot.write(target));
    return start(*current_, directory);
  }

  /// Without a server, the sockets are closed too, so that clients do not wait for nothing.
  void restore() {
    if (!current_) return;
    const auto started = start_current();
    if (started) return;
    announce("cannot start the previous version: " + started.error().message);
    current_.reset();
  }

  void restart_if_ended() {
    const auto running = server_->check_running();
    if (running || stop_requested()) return;
    announce(running.error());
    replay_check_.reset();
    server_.reset();
    if (++restarts_ > restarts_max) current_.reset();
    restore();
    server_ ? announce("restarted") : announce_state();
  }

  void announce_failure(const error& why) const {
    announce(why);
    announce_state();
  }

  void announce_state() const {
    announce(server_ ? "not reloaded; the previous version is still serving"
                     : "not running; waiting for a file to change");
  }

  const program& platform_;
  dev_marker& marker_;
  const std::string scratch_dir_;
  typescript_builder typescript_;
  source_scope scope_;
  source_stamps stamps_;  ///< of the latest attempt
  std::optional<code_version> current_;
  std::unique_ptr<dev_server> server_;  ///< of `current_`
  std::unique_ptr<observed_process> replay_check_;
  int restarts_ = 0;
};

}  // namespace

int run_dev(const program& platform) {
  const auto fail = [](const error& why, int exit_code) {
    print_error("bv dev", why);
    return exit_code;
  };
  if (const auto found = check_directory(); !found) return fail(found.error(), exit_usage);
  if (const auto project = read_project(platform); !project && project.error().code == "no_project")
    return fail(project.error(), exit_usage);
  defer_stop_signals();
  auto marker = dev_marker::acquire();
  if (!marker) return fail(marker.error(), exit_failed);
  const auto scratch = temporary_folder::make("bv-dev");
  if (!scratch) return fail(scratch.error(), exit_failed);
  supervisor(platform, *marker, scratch->path()).run();
  announce("stopped");
  return exit_done;
}

}  // namespace bv::tools::dev
