#include "tools/cli/region/region_commands.hpp"

#include <fmt/format.h>

#include <boost/json.hpp>
#include <optional>
#include <thread>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/cli/region/region_text.hpp"

namespace bv::tools {
namespace {

result<boost::json::object> ask_region(const std::string& data_dir, const boost::json::object& arguments) {
  constexpr std::chrono::seconds silence_max{120};  // the dry run of a rejoin reads the log
  auto response = ask_node(
      data_dir, "region", arguments, [](const auto&) {}, silence_max);
  if (!response && response.error().code == "no_such_operation")
    return failure(error_kind::conflict, "no_region", "the node's config has no [region] table");
  return response;
}

/// The status once the operation has ended. The node restarts meanwhile, so a request that fails is repeated.
result<boost::json::object> wait_for_region(const std::string& data_dir, const std::string& id, int timeout_s) {
  constexpr std::chrono::milliseconds poll_interval{50};
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{timeout_s};
  for (std::string shown; std::chrono::steady_clock::now() < deadline;) {
    auto status = ask_region(data_dir, {});
    std::string step = "waiting for the node to start";
    if (status) {
      const auto operation = (*status)["operation"];
      const auto state = region_field(operation, "/state");
      if (region_field(operation, "/id") != id)
        return failure(error_kind::conflict, "region_busy", "a later operation has replaced this one");
      // A promotion that cancels a switch is done before the node has restarted.
      const bool restarts =
          region_field(operation, "/kind") == "promote" &&
          (region_field(*status, "/self/role") == "fenced" || region_field(*status, "/self/ready") != "true");
      if (state == "done" && !restarts) return status;
      if (state == "failed")
        return failure(error_kind::conflict, region_field(operation, "/failure/code"),
                       region_field(operation, "/failure/message"));
      if (state == "running")
        step = fmt::format("{}: {}", region_field(operation, "/step"), region_field(operation, "/detail"));
    }
    if (step != shown) fmt::print(stderr, "{}\n", shown = step);
    // tidy-allow: sleep: between two checks of the condition, with a deadline
    std::this_thread::sleep_for(poll_interval);
  }
  return failure(error_kind::timeout, "timeout",
                 fmt::format("not finished after {} s. The operation continues; see `bv region status`", timeout_s));
}

result<int> show_region(const std::string& data_dir, bool as_json) {
  BV_ASSIGN(auto status, ask_region(data_dir, {}));
  const auto problems = region_problems(status);
  status["problems"] = boost::json::array(problems.begin(), problems.end());
  (as_json ? print_json : print_region_status)(status);
  return problems.empty() ? exit_done : exit_failed;
}

/// The status if `options.to` is the primary already, once a running operation has ended. Nothing if a switch is needed.
result<std::optional<boost::json::object>> find_finished_switch(const std::string& data_dir,
                                                                const region_options& options) {
  BV_ASSIGN(auto status, ask_region(data_dir, {}));
  if (region_field(status, "/primaryRegion") == options.to) {
    if (options.dry_run || region_field(status, "/operation/state") != "running") return status;
    return wait_for_region(data_dir, region_field(status, "/operation/id"), options.timeout_s);
  }
  BV_ASSIGN(const auto plan, ask_region(data_dir, {{"operation", "switch"}, {"dryRun", true}}));
  // The plan of a running switch names no region.
  if (const auto next = region_field(plan, "/primaryRegion"); next.empty() || next == options.to) return std::nullopt;
  return failure(error_kind::invalid, "bad_arguments", "there is no region '" + options.to + "'", "--to");
}

/// A node that has just started or changed its role needs a moment to link to the others.
result<boost::json::object> request_operation(const std::string& data_dir, const boost::json::object& arguments) {
  constexpr std::chrono::milliseconds retry_interval{100};
  constexpr int retries_max = 50;
  auto plan = ask_region(data_dir, arguments);
  for (int retry = 0; retry < retries_max && !plan && plan.error().code == "recovering"; ++retry) {
    // tidy-allow: sleep: between a bounded number of retries
    std::this_thread::sleep_for(retry_interval);
    plan = ask_region(data_dir, arguments);
  }
  return plan;
}

result<int> change_region(const std::string& data_dir, const region_options& options) {
  const std::string kind = options.reseed ? "reseed" : options.operation;
  const auto print_outcome = [&](const boost::json::object& status) {
    options.json ? print_json(status) : print_region_outcome(kind, status);
    return exit_done;
  };
  if (!options.to.empty()) {
    BV_ASSIGN(const auto finished, find_finished_switch(data_dir, options));
    if (finished) return print_outcome(*finished);
  }
  BV_ASSIGN(const auto plan,
            request_operation(data_dir, {{"operation", kind}, {"force", options.force}, {"dryRun", options.dry_run}}));
  if (options.dry_run) {
    (options.json ? print_json : print_region_plan)(plan);
    return exit_done;
  }
  // They name the lost revocations that the operator has to repeat.
  if (kind == "rejoin") fmt::print(stderr, "{}", region_steps(plan));
  BV_ASSIGN(const auto status, wait_for_region(data_dir, region_field(plan, "/id"), options.timeout_s));
  return print_outcome(status);
}

}  // namespace

int run_region_command(const region_options& options) {
  const auto code = data_dir_of(options.node).and_then([&](const std::string& data_dir) {
    return options.operation == "status" ? show_region(data_dir, options.json) : change_region(data_dir, options);
  });
  if (code) return *code;
  fmt::print(stderr, "bv region {}: {}\n", options.operation, describe(code.error()));
  return code.error().kind == error_kind::invalid ? exit_usage : exit_failed;
}

}  // namespace bv::tools
