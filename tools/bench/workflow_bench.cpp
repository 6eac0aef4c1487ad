// Lua workflows on a node process. tests/peers/workflow runs the five-step workflow on Restate and Temporal.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <functional>
#include <limits>

#include "tools/bench/benches.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/checked_shop.hpp"

namespace bv::bench {
namespace {

constexpr std::uint32_t workflow_connections = 256;
constexpr std::uint64_t workflow_counters = 10'000, steps_per_workflow = 5;

constexpr std::string_view workflow_script = R"(
aggregate("counter", {
  state = {total = "integer"},
  commands = {add = {amount = "integer"}},
  events = {added = {amount = "integer", total = "integer"}},
  decide = function(state, command) return {"added", amount = command.amount, total = state.total + command.amount} end,
  evolve = function(state, event) state.total = event.total end,
})

saga("five", {
  input = {first = "integer"},
  run = function(run, input)
    local sum = 0
    for step = 0, 4 do
      sum = sum + run:call(to("counter", "c" .. (input.first + step), {"add", amount = 1})).events[1].total
    end
    return {sum = sum}
  end,
})

saga("loop", {
  input = {left = "integer"},
  run = function(run, input)
    if input.left == 0 then run:wait("go") end
    -- After the wait all runs call the same counter, so that only the runs differ.
    run:call(to("counter", input.left == 0 and "resumed" or run.id, {"add", amount = 1}))
    return run:continue_with{left = math.max(input.left - 1, 0)}
  end,
})
)";

std::uint64_t number_after(std::string_view text, std::string_view prefix) {
  const auto at = text.find(prefix);
  if (at == text.npos) return 0;
  text.remove_prefix(at + prefix.size());
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

/// Each step returns its counter's new total, so a counter that ends at n has returned 1 + 2 + … + n.
result<void> check_counters(std::uint16_t port, std::uint64_t runs, std::uint64_t sum_of_outputs) {
  std::uint64_t next_counter = 0, additions = 0, sum_of_results = 0;
  auto form = plain_http();
  form.on_response = [&](std::uint32_t, std::string_view response, float) {
    const auto total = number_after(response, R"("total":)");
    additions += total;
    sum_of_results += total * (total + 1) / 2;
  };
  const auto read = [&](std::uint32_t, std::uint64_t) {
    const auto counter = next_counter++;
    return counter < workflow_counters ? http_request(fmt::format("GET /api/actors/counter/c{}", counter), "boss") : "";
  };
  BV_TRY(run_http_load({port}, 64, std::numeric_limits<double>::infinity(), read, form));
  if (additions == runs * steps_per_workflow && sum_of_results == sum_of_outputs) return {};
  return check_failed(fmt::format("{} runs returned {} in all, but the counters have {} additions that returned {}",
                                  runs, sum_of_outputs, additions, sum_of_results));
}

result<processes::process_cluster> start_workflow_node(const bench_options& options, const std::string& durability) {
  const auto script = std::filesystem::absolute(options.folder + "/workflows.lua").string();
  std::ofstream(script) << workflow_script;
  const processes::variable_list variables{
      {"BV_LUA_FILES", script}, {"BV_AUTH_OPERATORS", "boss"}, {"BV_STORAGE_DURABILITY", durability}};
  BV_ASSIGN(
      auto nodes,
      processes::process_cluster::make(
          {.folder = options.folder, .names = {"a"}, .replicas = 1, .log_level = "warning", .variables = variables}));
  BV_TRY(nodes.start(std::chrono::minutes{1}));
  return nodes;
}

/// Requests `path` until `is_done` accepts the response, with `pause` between two requests.
result<void> poll_until(std::uint16_t port, const std::string& path, std::chrono::milliseconds pause,
                        const std::function<bool(std::string_view)>& is_done) {
  constexpr double seconds_max = 1800;
  bool done = false;
  auto form = plain_http();
  form.on_response = [&](std::uint32_t, std::string_view response, float) {
    done = is_done(response);
    if (!done && pause.count() > 0) let_pass(pause);
  };
  const auto read = [&](std::uint32_t, std::uint64_t) { return done ? "" : http_request("GET " + path, "boss"); };
  BV_TRY(run_http_load({port}, 1, seconds_max, read, form));
  if (done) return {};
  return check_failed(path + " did not reach the expected state");
}

/// Fails if the counter goes past `total`.
result<void> await_total(std::uint16_t port, const std::string& counter, std::uint64_t total) {
  std::uint64_t seen = 0;
  BV_TRY(poll_until(port, "/api/actors/counter/" + counter, {}, [&](std::string_view response) {
    seen = number_after(response, R"("total":)");
    return seen >= total;
  }));
  if (seen == total) return {};
  return check_failed(fmt::format("the counter {} got {} calls instead of {}", counter, seen, total));
}

/// Until the run's wait is committed. A run that is still active would be loaded at startup, before it is measured.
result<void> await_wait(std::uint16_t port, const std::string& run) {
  return poll_until(port, "/api/sagas/" + run, between_looks, [](std::string_view response) {
    return response.find(R"("awaitedSignals":["go"])") != response.npos;
  });
}

result<void> run_loop(std::uint16_t port, const std::string& run, std::uint64_t iterations) {
  const auto body = fmt::format(R"({{"definition":"loop","input":"{{\"left\":{}}}"}})", iterations);
  BV_TRY(ask_once(port, http_request("POST /api/bv/sagas/" + run + "/start", "boss", body)));
  BV_TRY(await_wait(port, run));
  return await_total(port, run, iterations);
}

/// Not measured, and therefore without fsync: an iteration is three consecutive commits.
result<void> prepare_old_run(const bench_options& options, std::uint64_t iterations) {
  BV_ASSIGN(auto nodes, start_workflow_node(options, "os"));
  BV_TRY(run_loop(nodes[0].place().http_port, "loop-old", iterations));
  return nodes.stop(std::chrono::minutes{1});
}

/// From the signal until the run's next call has taken effect. Returns once the run waits again, so that its remaining
/// commits do not delay the next measurement. `total` counts the resumes of all runs, including this one.
result<double> resume_ms(std::uint16_t port, const std::string& run, std::uint64_t total) {
  const auto began = std::chrono::steady_clock::now();
  BV_TRY(ask_once(port, http_request("POST /api/sagas/" + run + "/signals/go", "boss", "{}")));
  BV_TRY(await_total(port, "resumed", total));
  const std::chrono::duration<double, std::milli> elapsed = std::chrono::steady_clock::now() - began;
  let_pass(between_looks);
  BV_TRY(await_wait(port, run));
  return elapsed.count();
}

}  // namespace

result<bench_result> run_workflow(const bench_options& options) {
  BV_ASSIGN(auto nodes, start_workflow_node(options, "fsync"));
  const auto port = nodes[0].place().http_port;

  std::uint64_t started = 0, sum_of_outputs = 0;
  std::string unexpected;
  auto form = plain_http();
  form.on_response = [&](std::uint32_t, std::string_view response, float) {
    if (unexpected.empty() && response.find(R"("status":"completed")") == response.npos) unexpected = response;
    sum_of_outputs += number_after(response, R"({\"sum\":)");
  };
  const auto start = [&](std::uint32_t, std::uint64_t) {
    const auto run = started++;
    const auto body = fmt::format(R"({{"definition":"five","input":"{{\"first\":{}}}"}})",
                                  run * steps_per_workflow % workflow_counters);
    return request_with("X-User-Id: boss\r\nPrefer: wait=30", fmt::format("POST /api/bv/sagas/five-{}/start", run),
                        body);
  };
  const auto cpu_before = cpu_seconds_of(nodes[0].pid());
  BV_ASSIGN(const auto outcome, run_http_load({port}, workflow_connections, options.seconds, start, form));
  const auto node_cpu_s = cpu_seconds_of(nodes[0].pid()) - cpu_before;
  if (!unexpected.empty()) return check_failed("a workflow did not complete: " + unexpected);
  BV_TRY(check_counters(port, outcome.accepted, sum_of_outputs));

  bench_result report{.name = "workflow", .durability = "fsync", .seed = options.seed};
  fill_in(report, outcome, workflow_connections);
  report.unit = "workflows/s";
  report.cpu_us_per_op = node_cpu_s * 1e6 / static_cast<double>(outcome.accepted);
  report.checks = {fmt::format("all {} runs completed, each step took effect once, and the outputs match the counters",
                               outcome.accepted)};
  return report;
}

result<bench_result> run_workflow_resume(const bench_options& options) {
  const auto iterations = std::max<std::uint64_t>(1, options.scale / 10);
  const auto restarts = std::max<std::uint64_t>(1, static_cast<std::uint64_t>(options.seconds));
  BV_TRY(prepare_old_run(options, iterations));
  BV_ASSIGN(auto nodes, start_workflow_node(options, "fsync"));
  auto& node = nodes[0];
  const auto port = node.place().http_port;
  BV_TRY(run_loop(port, "loop-warm-up", 1));
  std::vector<double> old_ms, new_ms;
  std::uint64_t resumes = 0;
  for (std::uint64_t round = 1; round <= restarts; ++round) {
    const auto fresh = fmt::format("loop-new-{}", round);
    BV_TRY(run_loop(port, fresh, 1));
    node.kill();
    BV_TRY(node.start());
    BV_TRY(node.wait_until_ready(std::chrono::minutes{1}));
    BV_TRY(ask_once(port, http_request("GET /api/sagas?limit=1", "boss")));  // waits for the read models
    BV_TRY(resume_ms(port, "loop-warm-up", ++resumes));
    const bool old_first = round % 2 == 1;
    for (const bool is_old : {old_first, !old_first}) {
      BV_ASSIGN(const auto elapsed_ms, resume_ms(port, is_old ? "loop-old" : fresh, ++resumes));
      (is_old ? old_ms : new_ms).push_back(elapsed_ms);
    }
  }
  BV_TRY(await_total(port, "resumed", resumes));
  std::ranges::sort(old_ms);
  std::ranges::sort(new_ms);
  bench_result report{.name = "workflow-resume",
                      .value = old_ms[restarts / 2],
                      .unit = "ms",
                      .reference = "the same for a run that has looped once",
                      .reference_value = new_ms[restarts / 2],
                      .ratio = old_ms[restarts / 2] / new_ms[restarts / 2],
                      .durability = "fsync",
                      .seed = options.seed};
  report.checks = {
      fmt::format("after {} iterations and {} restarts, each call took effect once", iterations, restarts)};
  return report;
}

}  // namespace bv::bench
