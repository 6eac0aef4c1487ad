// One drill, with the commands that an operator would use:
//
//   follow under load → partition → promote west → both regions write → heal → east is fenced → rejoin → switch back
//   under load → compare all nodes → stop them → check their logs against what the clients were told
#include "tools/chaos/region/drill.hpp"

#include <fmt/format.h>

#include <boost/json.hpp>
#include <filesystem>
#include <fstream>

#include "protocols/command_line/interruption.hpp"
#include "tools/chaos/judgement.hpp"
#include "tools/chaos/region/drill_load.hpp"

namespace bv::chaos {
namespace {

class drill {
 public:
  drill(const drill_options& options, region_lab lab)
      : options_(options),
        lab_(std::move(lab)),
        east_load_(0, addresses_of(lab_.east()), options.seed, options.clients),
        west_load_(1, addresses_of(lab_.west()), options.seed, options.clients) {}

  drill_result run(const std::function<void(std::string_view)>& progress) {
    const std::initializer_list<std::pair<std::string_view, result<void> (drill::*)()>> steps{
        {"starting both regions", &drill::start},
        {"following under load", &drill::follow},
        {"cutting east off and promoting west", &drill::fail_over},
        {"healing the network and rejoining east", &drill::rejoin},
        {"switching back to east", &drill::switch_back},
        {"comparing the regions", &drill::compare},
        {"checking the logs", &drill::check_logs}};
    for (const auto& [name, step] : steps) {
      progress(name);
      const auto done = (this->*step)();
      if (done) continue;
      result_.problems.push_back(fmt::format("{}: {}", name, done.error().message));
      break;
    }
    return std::move(result_);
  }

 private:
  using milliseconds = std::chrono::milliseconds;
  /// Tells a step that hangs from one that is slow. The report shows how slow it was.
  static constexpr milliseconds step_within{60'000};
  /// The operator's reaction time, and how long both regions accept writes after the promotion.
  static constexpr milliseconds before_promotion{500}, split_for{1'000};
  static constexpr milliseconds write_within{500};
  static constexpr std::size_t problems_max = 10;

  static double ms_since(timestamp start) { return static_cast<double>((wall_now() - start).count()) / 1e6; }

  static processes::launch region_command(const std::string& name, const processes::node_process& node) {
    return {.arguments = {"region", name, "--data-dir", node.data_dir()}};
  }

  /// After a change of role, a node is ready before all its links are up, and rejects an operation until then.
  static result<void> wait_until_possible(processes::launch command) {
    command.arguments.emplace_back("--dry-run");
    return poll_until(step_within, [&] { return processes::run_program(command).map([](const auto&) {}); });
  }

  result<void> start() {
    for (auto* const region : {&lab_.east(), &lab_.west()})
      for (std::size_t i = 0; i < region->size(); ++i) BV_TRY((*region)[i].start());
    BV_TRY(wait_for_role(lab_.east(), "primary", step_within));
    BV_TRY(set_up_drill(addresses_of(lab_.east())));
    BV_TRY(wait_for_role(lab_.west(), "follower", step_within));
    BV_ASSIGN(const auto version, write_marker(lab_.east()[0].address(), "set-up", step_within));
    for (const auto& node : addresses_of(lab_.west()))
      BV_TRY(poll_until(step_within, [&] { return read_marker(node, version); }));
    return {};
  }

  result<void> follow() {
    east_load_.start_commerce();
    east_load_.start_social();
    west_load_.start_social();
    const auto until = wall_now() + options_.following;
    for (std::size_t i = 0; wall_now() < until; ++i) {
      const auto node = i % lab_.east().size();
      BV_ASSIGN(const auto version, write_marker(lab_.east()[node].address(), fmt::format("lag-{}", i), step_within));
      const auto written = wall_now();
      BV_TRY(poll_until(step_within, [&] { return read_marker(lab_.west()[node].address(), version); }));
      result_.lags_ms.push_back(ms_since(written));
    }
    return {};
  }

  /// Runs the command, and measures the time until the region is the primary and has accepted a write.
  result<double> time_to_first_write(processes::launch command, processes::process_cluster& region) {
    const auto name = command.arguments[1];
    command.log_file = fmt::format("{}/{}.log", options_.lab.folder, name);
    const auto began = wall_now();
    BV_ASSIGN(auto process, processes::child_process::start(command));
    std::size_t attempts = 0;
    const auto written = poll_until(step_within, [&]() -> result<void> {
      const auto node = region[++attempts % region.size()].address();
      BV_ASSIGN(auto status, region_status_of(node));
      if (status["role"] != "primary") return failure(error_kind::timeout, "not_ready", serialize(status));
      return write_marker(node, name, write_within).map([](auto) {});
    });
    const auto took_ms = ms_since(began);
    if (process.wait(step_within) != processes::process_end{})
      return failure(error_kind::internal, "command_failed", "bv region " + name + " failed; see " + command.log_file);
    BV_TRY(written);
    return took_ms;
  }

  result<void> fail_over() {
    lab_.network().set_cut(true);
    cut_at_ = wall_now();
    interruption::pause(before_promotion);
    auto promote = region_command("promote", lab_.west()[0]);
    promote.arguments.emplace_back("--force");
    const auto waited_ms = ms_since(cut_at_);
    BV_ASSIGN(result_.failover_ms, time_to_first_write(std::move(promote), lab_.west()));
    result_.rto_ms = waited_ms + result_.failover_ms;
    west_load_.start_commerce();
    interruption::pause(split_for);
    east_load_.finish(step_within);
    return {};
  }

  result<void> rejoin() {
    lab_.network().set_cut(false);
    BV_TRY(wait_for_role(lab_.east(), "fenced", step_within));
    for (const auto& node : addresses_of(lab_.east()))
      if (write_marker(node, "fenced", step_within))
        result_.problems.emplace_back("east accepted a write while fenced");
    const auto command = region_command("rejoin", lab_.east()[0]);
    BV_TRY(wait_until_possible(command));
    BV_TRY(processes::run_program(command));
    BV_TRY(wait_for_role(lab_.east(), "follower", step_within));
    // A node exports only the shards that it holds.
    for (std::size_t i = 0; i < (options_.lab.is_partial ? lab_.east().size() : 1); ++i)
      BV_TRY(read_exports(lab_.east()[i]));
    return {};
  }

  result<void> read_exports(const processes::node_process& node) {
    for (const auto& file : std::filesystem::directory_iterator(node.data_dir() + "/region")) {
      if (!file.path().filename().string().starts_with("lost-")) continue;
      std::ifstream lines(file.path());
      BV_ASSIGN(auto hashes, read_lost_export(lines));
      exported_.merge(hashes);
    }
    return {};
  }

  result<void> switch_back() {
    const auto command = region_command("switch", lab_.east()[0]);
    BV_TRY(wait_until_possible(command));
    BV_ASSIGN(result_.switch_ms, time_to_first_write(command, lab_.east()));
    BV_TRY(wait_for_role(lab_.east(), "primary", step_within));
    BV_TRY(wait_for_role(lab_.west(), "follower", step_within));
    west_load_.finish(step_within);
    return {};
  }

  result<void> compare() {
    const std::array social{east_load_.social(), west_load_.social()};
    for (const auto& record : social) result_.merged += record.messages.size() + record.posts.size() + record.likes;
    auto nodes = addresses_of(lab_.east());
    std::ranges::move(addresses_of(lab_.west()), std::back_inserter(nodes));
    BV_TRY(poll_until(step_within, [&] { return check_social(nodes, social); }));
    for (const auto& node : nodes) BV_TRY(poll_until(step_within, [&] { return check_wallets(node); }));
    BV_TRY(processes::run_program(
        {.arguments = {"ledger", "verify", "--connect", lab_.east()[0].data_dir() + "/rpc.sock"}}));
    return poll_until(step_within, [&]() -> result<void> {
      for (const std::string status : {"running", "compensating"}) {
        BV_ASSIGN(auto sagas, get_json(nodes.front(), "/api/sagas?limit=1&status=" + status));
        if (sagas["items"] != boost::json::array())
          return failure(error_kind::timeout, "not_settled", "a saga is still " + status + ": " + serialize(sagas));
      }
      return {};
    });
  }

  result<void> check_logs() {
    std::vector<std::string> folders;
    for (auto* const region : {&lab_.west(), &lab_.east()}) {
      BV_TRY(region->stop(step_within));
      for (std::size_t i = region->size(); i > 0; --i) folders.insert(folders.begin(), (*region)[i - 1].data_dir());
    }
    const auto add_problem = [this](std::string_view invariant, const std::string& what) {
      if (result_.problems.size() < problems_max) result_.problems.push_back(fmt::format("{}: {}", invariant, what));
    };
    BV_ASSIGN(auto logs, read_node_logs(folders, options_.lab.shards, false, add_problem));

    auto history = east_load_.take_history();
    result_.rpo_ms = lost_span_ms(history);
    std::ranges::move(west_load_.take_history(), std::back_inserter(history));
    result_.losses = compare_losses(history, logs.records, exported_);
    for (const auto& problem : result_.losses.problems) add_problem("lost_commands", problem);
    evidence surviving{.history = {},
                       .shards = options_.lab.shards,
                       .nodes = static_cast<std::uint16_t>(options_.lab.nodes),
                       .ended = wall_now(),
                       .breaches = {},
                       .invariants = {"never_oversold", "log_sound", "sagas_end"}};
    for (const auto& violation : judge(std::move(surviving), std::move(logs)))
      add_problem(violation.invariant, violation.what);
    return {};
  }

  [[nodiscard]] double lost_span_ms(const std::vector<sim::operation>& history) const {
    auto first = cut_at_;
    for (const auto& operation : history)
      if (exported_.contains(to_hex(hash128(operation.command_id)))) first = std::min(first, operation.invoked);
    return static_cast<double>((cut_at_ - first).count()) / 1e6;
  }

  const drill_options& options_;
  region_lab lab_;
  drill_load east_load_, west_load_;
  timestamp cut_at_;
  std::set<std::string> exported_;
  drill_result result_;
};

}  // namespace

drill_result run_drill(const drill_options& options, const std::function<void(std::string_view)>& progress) {
  auto lab = region_lab::make(options.lab);
  if (lab) return drill(options, *std::move(lab)).run(progress);
  drill_result failed;
  failed.problems.push_back(describe(lab.error()));
  return failed;
}

}  // namespace bv::chaos
