#include "tools/cli/bv/node_command.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <string_view>

#include "base/version.hpp"
#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/local/isolation.hpp"
#include "protocols/s3/settings.hpp"
#include "protocols/tracing/settings.hpp"
#include "sagas/engine/engine.hpp"
#include "tools/cli/bv/service/service_report.hpp"
#include "tools/cli/sagas/check_command.hpp"
#include "tools/server/node/caretaker.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/connector_checks.hpp"
#include "tools/server/node/config/own_environment.hpp"
#include "tools/server/node/config/settings.hpp"
#include "tools/server/node/data_folder/drill.hpp"
#include "tools/server/node/data_folder/exposure.hpp"
#include "tools/server/node/open_files.hpp"
#include "tools/server/node/running_node.hpp"
#include "tools/server/node/telemetry/logging.hpp"

namespace bv::tools {
namespace {

/// A misspelled path or a missing mount also looks like a first start.
constexpr const char* new_directory_text = "the data directory has no event log yet, so the node starts empty";

bool has_log(const node_config& config) {
  std::error_code unknown;
  return std::filesystem::exists(config.node.data_dir + "/log", unknown);
}

/// Why a node does not go on: a signal, or what it needs.
struct ending {
  std::string_view signal;
  remedy needs = remedy::none;
  bool role_changed = false;
};

/// A stale read of a saga that there is not: each node has sagas, and it goes through a shard's actor to the store
/// without a word to another node. The ids fall on all shards in turn.
service_report::probe probe_of(running_node& node) {
  return [&node](std::uint64_t number, std::function<void()> answered) {
    const auto id = "watchdog-" + std::to_string(number);
    node.actors().entities().view({.entity = entity_key::trusted(entity_key::default_tenant, sagas::saga_type_name, id),
                                   .wanted = runtime::consistency::stale},
                                  [answered = std::move(answered)](const auto&) { answered(); });
  };
}

/// The signals that mean something to a node. They are blocked before any thread starts, so
/// that the main thread alone takes them, with sigwait: no code runs in a signal handler.
class taken_signals {
 public:
  taken_signals() {
    // Sent by a mistake, by a timer or for want of a reader, they would end the process as a crash does.
    for (const int number : {SIGPIPE, SIGUSR1, SIGUSR2, SIGALRM, SIGVTALRM, SIGPROF, SIGIO, SIGXFSZ}) ignore(number);
    sigemptyset(&wanted_);
    for (const int number : {SIGTERM, SIGINT, SIGHUP}) sigaddset(&wanted_, number);
    wanted_or_waking_ = wanted_;
    sigaddset(&wanted_or_waking_, waking_signal);
    pthread_sigmask(SIG_BLOCK, &wanted_or_waking_, nullptr);
  }

  /// Makes serve_until_stopped() look at its node now. Threads: any.
  static void wake() { ::kill(::getpid(), waking_signal); }

  /// Lets `node` reload whenever it is told to. Returns once a signal stops it, its role changes, or `care` has a remedy.
  ending serve_until_stopped(running_node& node, caretaker& care, service_report& report) const {
    constexpr timespec between_looks{.tv_sec = 0, .tv_nsec = 250'000'000};
    // A service manager or `bv dev` is waiting for the end of the recovery.
    constexpr timespec between_looks_at_recovery{.tv_sec = 0, .tv_nsec = 10'000'000};
    bool is_recovering = true;
    while (true) {
      const int number =
          sigtimedwait(&wanted_or_waking_, nullptr, is_recovering ? &between_looks_at_recovery : &between_looks);
      const bool is_wanted = number > 0 && number != waking_signal;
      if (is_wanted && stops(number)) return {name_of(number)};
      if (is_wanted) node.reload();
      if (node.wants_restart()) return {.signal = {}, .needs = remedy::start_again, .role_changed = true};
      const auto ready = node.ready();
      is_recovering = is_recovering && !ready && ready.error().code == "recovering";
      if (ready) node.check_replicas();
      const auto now = std::chrono::steady_clock::now();
      report.look(ready, probe_of(node), now);
      if (const auto what = care.look(ready, now); what != remedy::none) return {{}, what};
    }
  }

  /// As that, while there is no node yet.
  ending wait_until_stopped() const {
    int number = 0;
    do sigwait(&wanted_, &number);
    while (!stops(number));
    return {name_of(number)};
  }

  [[nodiscard]] bool stop_pending() const {
    sigset_t waiting;
    sigpending(&waiting);
    return std::ranges::any_of(std::array{SIGTERM, SIGINT, SIGHUP},
                               [&](int number) { return sigismember(&waiting, number) == 1 && stops(number); });
  }

  /// From here on the next one that stops ends the process at once. If nobody has asked for an end yet, the first who
  /// does changes nothing: it is under way.
  static void release(bool asked) {
    struct sigaction once {};
    once.sa_handler = [](int) {};
    once.sa_flags = static_cast<int>(SA_RESETHAND | SA_RESTART);
    sigset_t stopping;
    sigemptyset(&stopping);
    for (const int number : {SIGTERM, SIGINT}) {
      sigaddset(&stopping, number);
      if (!asked) sigaction(number, &once, nullptr);
    }
    pthread_sigmask(SIG_UNBLOCK, &stopping, nullptr);
  }

 private:
  static std::string_view name_of(int number) {
    return number == SIGTERM ? "SIGTERM" : number == SIGINT ? "SIGINT" : "SIGHUP";
  }

  /// A profiler's handler stays.
  static void ignore(int number) {
    struct sigaction now {};
    if (sigaction(number, nullptr, &now) == 0 && now.sa_handler == SIG_DFL) std::signal(number, SIG_IGN);
  }

  /// A terminal that is closed says SIGHUP as well; whoever sat at it is done with the node.
  [[nodiscard]] bool stops(int number) const {
    return number != SIGHUP || (on_terminal_ && ::isatty(STDERR_FILENO) == 0);
  }

  static constexpr int waking_signal = SIGURG;  // otherwise ignored
  sigset_t wanted_, wanted_or_waking_;
  const bool on_terminal_ = ::isatty(STDERR_FILENO) == 1;
};

int fail(logger& log, service_report& report, const error& why) {
  report.on_failed(why);
  log.write(log_level::error, "node", why.message, {{"code", why.code}, {"context", why.context}});
  // Policies, persisted documents and the names of operations are parts of the config that only a node with its contracts can judge.
  return why.code == "policy_invalid" || why.code == "persisted_invalid" || why.code == "config_value" ? exit_usage
                                                                                                       : exit_failed;
}

/// A port that was chosen at random stays the same. A protocol that is off in this role has none.
void keep_ports(const running_node& node, const program& runs, node_config& config) {
  for (const auto& one : *runs.protocols)
    if (auto* const at = one.listens ? one.listens(config.others) : nullptr; at && node.port(one.name) != 0)
      at->port = node.port(one.name);
}

/// One node after the other on the same folder and ports, until one is stopped.
int run(node_config config, const program& runs, const taken_signals& signals, logger& log, service_report& report) {
  caretaker care([&config] { return has_room_for_a_node(config.node.data_dir); },
                 [&log](const result<void>& ready) {
                   if (ready) return log.write(log_level::info, "node", "ready");
                   const auto& why = ready.error();
                   log.write(why.code == "recovering" ? log_level::info : log_level::warning, "node",
                             "not ready: " + why.message, {{"code", why.code}});
                 });
  while (true) {
    report.on_opening();
    auto node = running_node::start(
        config, runs, log,
        [&] {
          report.look_while_waiting(std::chrono::steady_clock::now());  // it is asked only while there is no cluster
          return signals.stop_pending();
        },
        taken_signals::wake);
    if (!node && node.error().code != "cancelled") return fail(log, report, node.error());
    const auto end = node ? signals.serve_until_stopped(**node, care, report) : signals.wait_until_stopped();
    if (end.needs == remedy::start_again) {
      log.write(log_level::info, "node",
                end.role_changed ? "restarting in a new role" : "the disk has free space again: restarting");
      keep_ports(**node, runs, config);
      static_cast<void>((*node)->stop());  // what its journal could not write is known already
      take_up(config, (*node)->config(), runs);
      continue;
    }
    report.on_stopping();
    taken_signals::release(!end.signal.empty());
    if (end.needs == remedy::fail) {
      const auto why = (*node)->ready();
      static_cast<void>((*node)->stop());
      return fail(log, report, why.error());
    }
    if (end.needs == remedy::end)
      log.write(log_level::error, "node",
                "this node was permanently removed from the cluster and is exiting; to add it again, empty its data "
                "directory and rejoin");
    else
      log.write(log_level::info, "node", "stopping", {{"signal", std::string(end.signal)}});
    if (node)
      if (const auto stopped = (*node)->stop(); !stopped) return fail(log, report, stopped.error());
    log.write(log_level::info, "node", "stopped");
    return end.needs == remedy::end ? exit_removed : exit_done;
  }
}

}  // namespace

int run_node_command(const node_command_options& options) {
  auto config = load_config(options.config_file, own_environment(), options.runs);
  if (!config) {
    print_problem(to_text(config.error()));
    return exit_usage;
  }
  const auto runs = with_apps(options.runs, config->node.apps).value();  // the config has only known ones
  for (const auto check : {check_exposure, check_connector_tenants})
    if (const auto problems = check(*config, runs); !problems.empty()) {
      print_problem(to_text(problems));
      return exit_usage;
    }
  if (options.is_drill) adapt_to_drill(*config);
  const auto prepare_drill = [&]() -> result<void> {
    BV_TRY(check_drill_folder(config->node.data_dir, options.is_drill));
    return options.is_drill ? local::isolate_process(options.drill_allows) : result<void>();
  };
  if (options.check_only) {
    if (const auto prepared = prepare_drill(); !prepared) {
      print_problem(to_text(config_problems{prepared.error()}));
      return exit_usage;
    }
    if (const auto problems = check_files(*config, runs); !problems.empty()) {
      print_problem(to_text(problems));
      return exit_usage;
    }
    const auto print_warning = [](const runtime::note& note) {
      if (note.level != runtime::note_level::info)
        std::fprintf(stderr, "warning: %s\n", std::string(note.message).c_str());
    };
    for (const auto& warning : config->warnings) print_warning({runtime::note_level::warning, warning});
    if (const auto checked = check_code_files_unambiguous(runs, *config, options.config_file); !checked)
      print_warning({runtime::note_level::warning, checked.error().message});
    for (const auto& [name, reason] : config->of<tracing::settings>().ignored_variables)
      std::fprintf(stderr, "warning: ignoring %s: %s\n", name.c_str(), reason.c_str());
    if (const auto credentials = s3::check_local_credentials(config->others); !credentials)
      print_error("warning: backups will fail", credentials.error());
    const auto whole = with_loaded_domains(runs, *config, print_warning);
    auto problems = whole ? running_node::check(*config, *whole, print_warning) : config_problems{whole.error()};
    if (const auto apart = s3::check_apart(config->of<s3::settings>().url, config->node.data_dir); !apart)
      problems.push_back(apart.error());
    if (!problems.empty()) {
      print_problem(to_text(problems));
      return exit_usage;
    }
    std::printf("the config is valid: node %s, http %s, data in %s\n", config->node.id.c_str(),
                to_text(config->of<http::settings>().listen).c_str(), config->node.data_dir.c_str());
    if (!has_log(*config)) std::printf("%s\n", new_directory_text);
    warn_of_breaking_runs(*config, *whole, print_warning);
    return exit_done;
  }

  taken_signals signals;
  const auto prepared = prepare_drill();  // its thread inherits the signal mask, and all later ones the isolation
  service_report report(own_service_manager());
  raise_limit_of_open_files();
  logger log(config->log.level, config->log.format, stderr);
  log.write(log_level::info, "node", "starting",
            {{"id", config->node.id}, {"version", BV_VERSION}, {"data_dir", config->node.data_dir}});
  if (!prepared) return fail(log, report, prepared.error());
  if (const auto checked = check_limit_of_open_files(); !checked) return fail(log, report, checked.error());
  if (!has_log(*config)) log.write(log_level::info, "node", new_directory_text, {{"data_dir", config->node.data_dir}});
  if (options.is_drill)
    log.write(log_level::warning, "node",
              "this is a drill: outgoing connections fail, and [cluster] seeds, [region] and [backup] have no effect");
  warn_if_files_are_few(*config, runs, log);
  if (std::error_code ignored; !std::filesystem::exists("/usr/share/zoneinfo/UTC", ignored))
    log.write(log_level::warning, "node", "tzdata is not installed, so time zones use older built-in rules");
  return run(*config, runs, signals, log, report);
}

}  // namespace bv::tools
