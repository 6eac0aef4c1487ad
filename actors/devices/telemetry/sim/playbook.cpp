// `[[sensor]]` in a scenario adds a device that writes through the production write queue. At the end, every node
// rebuilds its read models from what retention has left, and must return each acknowledged point once.
// A sensor also corrects points and deletes ranges. A request that failed may take effect at any later time.
#include <algorithm>
#include <bitvelocity/simulation/checker.hpp>
#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/simulation/workload.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <limits>
#include <map>

#include "actors/devices/telemetry/contracts/partition.hpp"
#include "actors/devices/telemetry/contracts/series.hpp"
#include "actors/devices/telemetry/contracts/write_queue.hpp"
#include "actors/devices/telemetry/sim/mutants.hpp"
#include "actors/telemetry_simulation.hpp"

namespace bv::telemetry {
namespace {

using namespace std::chrono_literals;

constexpr std::string_view points_invariant = "points_stored_once", series_of_sensor = "level";

/// The workload reports the violations.
struct points_checker final : sim::judge {
  points_checker() : judge(points_invariant) {}
};

/// The write queue of one process of a node.
class node_writer final : public runtime::gateway {
 public:
  explicit node_writer(sim::sim_node& node) : node_(node), life_(node.life()) {}

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    if (node_.up() && !node_.stopping() && node_.life() == life_)
      return node_.ask(std::move(request), std::move(answer));
    answer(failure(error_kind::unavailable, "stopping", "the node is stopping"));
  }
  void view(runtime::view_request request, runtime::view_handler answer) override {
    node_.view(std::move(request), std::move(answer));
  }

  const write_queue queue{*this};

 private:
  sim::sim_node& node_;
  const std::uint64_t life_;
};

/// The requests that concern one time of a series, with the steps of the workload at which they began and ended.
struct point_history {
  struct request {
    std::optional<double> value;  ///< empty for a deletion
    bool replaces = false;
    std::uint64_t began = 0;
    std::shared_ptr<const std::uint64_t> ended;  ///< `never` unless it has succeeded
  };
  static constexpr auto never = std::numeric_limits<std::uint64_t>::max();

  /// Whether some order of the requests that agrees with their steps may leave this value, or no point.
  [[nodiscard]] bool allows(std::optional<double> found) const {
    const auto is_overruled = [&](const request& earlier) {
      return std::ranges::any_of(requests, [&](const request& later) {
        return *earlier.ended < later.began && *later.ended != never &&
               (later.replaces || !later.value || !earlier.value);
      });
    };
    const auto is_acknowledged_write = [](const request& one) { return one.value && *one.ended != never; };
    return (!found && std::ranges::none_of(requests, is_acknowledged_write)) ||
           std::ranges::any_of(requests, [&](const request& one) { return one.value == found && !is_overruled(one); });
  }

  std::vector<request> requests;
};

/// Every third millisecond has its point at a nanosecond within it.
std::int64_t exact_time_ns(std::int64_t at_ms) { return from_ms(at_ms).ns + (at_ms % 3 == 0 ? at_ms % 1009 : 0); }

class sensors final : public sim::workload {
 public:
  explicit sensors(sim::workload_environment env)
      : env_(std::move(env)), random_(runtime::derive_seed(env_.what.seed, "sensors")) {}

  void start() override {
    began_ms_ = to_ms(env_.in.time().now());
    for (const auto& name : sim::props_called(env_.what, "sensor")) devices_[name];
    send();
  }
  [[nodiscard]] bool done() const override { return done_; }

 private:
  struct device_history {
    std::vector<std::int64_t> sent;
    std::map<std::int64_t, point_history> points;  ///< by time in nanoseconds
    std::vector<std::pair<std::pair<timestamp, timestamp>, point_history::request>> deletions;
    bool has_series = false;
  };

  /// How far back a late point may be.
  static constexpr std::int64_t late_ms_max = 3 * hour_ms;

  /// New points, which are sometimes dense, and sometimes a late or a repeated one.
  std::vector<std::int64_t> draw_times(const device_history& history) {
    const auto now_ms = to_ms(env_.in.time().now());
    std::vector<std::int64_t> times;
    for (auto count = random_.below(8) == 0 ? 30 : 1 + random_.below(2); count > 0; --count)
      times.push_back(now_ms - static_cast<std::int64_t>(count));
    if (random_.below(4) == 0) times.push_back(now_ms - static_cast<std::int64_t>(random_.below(late_ms_max)));
    if (!history.sent.empty() && random_.below(3) == 0)
      times.push_back(
          history.sent[history.sent.size() - 1 - random_.below(std::min<std::size_t>(history.sent.size(), 60))]);
    return times;
  }

  void write(const std::string& device, device_history& history, sim::sim_node& node) {
    const auto times = draw_times(history);
    history.sent.insert(history.sent.end(), times.begin(), times.end());
    const auto ended = std::make_shared<std::uint64_t>(point_history::never);
    const auto began = ++step_;
    const bool replaces = random_.below(3) == 0;
    point_set points;
    for (const auto at_ms : times) {
      const auto at_ns = exact_time_ns(at_ms);
      const auto value = static_cast<double>((static_cast<std::uint64_t>(at_ms) + (replaces ? began : 0)) % 997);
      history.points[at_ns].requests.push_back({value, replaces, began, ended});
      points.add(partition_of(device), device, series_of_sensor, at_ms, value,
                 {.extra_ns = static_cast<std::uint32_t>(at_ns % ns_per_ms), .replaces = replaces});
    }
    writer_of(node).queue.write(entity_key::default_tenant, std::move(points),
                                [this, &history, ended](const result<write_outcome>& outcome) {
                                  if (outcome) *ended = ++step_;
                                  history.has_series = history.has_series || outcome;
                                });
  }

  void delete_range(const std::string& device, device_history& history, sim::sim_node& node) {
    const auto until = env_.in.time().now() - std::chrono::milliseconds{random_.below(2000)};
    const auto from = until - std::chrono::milliseconds{1 + random_.below(random_.below(8) == 0 ? late_ms_max : 1000)};
    const auto ended = std::make_shared<std::uint64_t>(point_history::never);
    history.deletions.push_back({{from, until}, {std::nullopt, false, ++step_, ended}});
    runtime::command_request request;
    request.entity = partition_key(entity_key::default_tenant, partition_of(device));
    request.command = partition::contract::encode(
        partition::command(partition::delete_range{device, std::string(series_of_sensor), from, until}));
    request.from.source = runtime::origin::node;
    writer_of(node).ask(std::move(request), [this, ended](const result<runtime::receipt>& outcome) {
      if (outcome) *ended = ++step_;
    });
  }

  node_writer& writer_of(sim::sim_node& node) {
    return writers_.try_emplace({node.number(), node.life()}, node).first->second;
  }

  void send() {
    auto& nodes = env_.in.nodes();
    for (auto& [device, history] : devices_)
      if (auto& node = *nodes[random_.below(nodes.size())]; node.serving() && random_.below(2) == 0)
        random_.below(30) == 0 ? delete_range(device, history, node) : write(device, history, node);
    if (to_ms(env_.in.time().now()) < began_ms_ + to_ms(env_.what.time.chaos))
      return env_.in.time().after(std::chrono::milliseconds{1 + random_.below(random_.below(2) == 0 ? 10 : 500)},
                                  [this] { send(); });
    env_.in.time().after(env_.what.time.warm_up, [this] { when_at_rest([this] { rebuild(); }); });
  }

  void when_at_rest(const std::function<void()>& then) {
    const auto is_ready = [this](const auto& node) {
      return !env_.in.belongs(*node) || (node->serving() && !node->rebuilding());
    };
    env_.in.time().after(1s, [=, this] {
      std::ranges::all_of(env_.in.nodes(), is_ready) && env_.in.at_rest() ? then() : when_at_rest(then);
    });
  }

  void rebuild() {
    check_nodes([this] {
      for (const auto& node : env_.in.nodes())
        if (env_.in.belongs(*node)) node->rebuild_read_models();
      when_at_rest([this] { check_nodes([this] { done_ = true; }); });
    });
  }

  /// Runs again while a node is waiting for the rows of another.
  void check_nodes(const std::function<void()>& then) {
    if (responses_.empty()) checked_at_ms_ = to_ms(env_.in.time().now());
    std::vector<std::string> problems;
    bool is_pending = false;
    for (const auto& node : env_.in.nodes())
      for (const auto& [device, history] : devices_)
        if (const auto checked = env_.in.belongs(*node) ? check(*node, device, history) : result<void>{}; !checked) {
          is_pending = is_pending || checked.error().code == "rows_pending";
          problems.push_back(node->name() + ", device " + device + ": " + checked.error().message);
        }
    if (is_pending) return env_.in.time().after(100ms, [this, then] { check_nodes(then); });
    for (const auto& problem : problems) env_.breach(points_invariant, problem);
    responses_.clear();
    then();
  }

  template <class Response, class Query>
  result<Response> query(const sim::sim_node& node, const Query& parameters) {
    const auto& name = contract_of(parameters).name();
    auto& known = responses_[node.name() + name + encode(parameters)];
    if (!known || (!*known && known->error().code == "rows_pending"))
      known = node.answer(name, encode(parameters), {}, entity_key::default_tenant);
    BV_ASSIGN(const auto encoded, *known);
    Response response;
    BV_TRY(decode(encoded, response));
    return response;
  }

  [[nodiscard]] result<void> check(const sim::sim_node& node, const std::string& device,
                                   const device_history& history) {
    const auto violation = [](std::string what) { return failure(error_kind::internal, "internal", std::move(what)); };
    if (!history.has_series) return {};
    const auto from = from_ms(floor_to(began_ms_ - late_ms_max, hour_ms)),
               until = from_ms(ceil_to(checked_at_ms_, hour_ms));
    const std::string name(series_of_sensor);
    BV_ASSIGN(const auto points,
              query<series::series_points>(node, series::read_series_points{device, name, from, until, 100'000}));
    std::map<std::int64_t, double> found;
    double sum = 0;
    for (const auto& point : points.items) {
      if (!history.points.contains(point.at.ns))
        return violation("the point at " + to_rfc3339(point.at) + " was never sent");
      sum += found[point.at.ns] = point.value;
    }
    for (auto [at_ns, point] : history.points) {
      for (const auto& [range, deletion] : history.deletions)
        if (range.first.ns <= at_ns && at_ns < range.second.ns) point.requests.push_back(deletion);
      if (const auto value = found.contains(at_ns) ? std::optional(found.at(at_ns)) : std::nullopt;
          !point.allows(value))
        return violation("the point at " + to_rfc3339({at_ns}) +
                         (value ? " has a value that was corrected or deleted" : " was acknowledged and is missing"));
    }
    for (const char* step : {"1m", "1h"}) {
      BV_ASSIGN(const auto chart, query<series::series_buckets>(
                                      node, series::read_series_buckets{device, name, from, until, step, 1, {}}));
      series::telemetry_bucket total;
      for (const auto& bucket : chart.items)
        total = {.count = total.count + bucket.count, .sum = total.sum + bucket.sum};
      if (total.count != points.items.size() || total.sum != sum)
        return violation("the roll-ups of " + std::string(step) + " count " + std::to_string(total.count) +
                         " points, but there are " + std::to_string(points.items.size()));
    }
    return {};
  }

  const sim::workload_environment env_;
  runtime::random_source random_;
  std::map<std::string, device_history> devices_;
  std::map<std::pair<std::uint16_t, std::uint64_t>, node_writer> writers_;  ///< by node and process
  std::map<std::string, std::optional<result<bytes>>> responses_;           ///< of the current check, by node and query
  std::int64_t began_ms_ = 0, checked_at_ms_ = 0;
  std::uint64_t step_ = 0;  ///< counts the beginnings and ends of requests
  bool done_ = false;
};

}  // namespace

std::shared_ptr<const sim::playbook> playbook() {
  auto book = std::make_shared<sim::playbook>();
  book->props = {
      {"sensor", "device", partition_type, {}, [](const sim::prop&) { return std::vector<sim::client_step>{}; }}};
  book->make_workload = [](const sim::workload_environment& env) -> std::unique_ptr<sim::workload> {
    return sim::props_called(env.what, "sensor").empty() ? nullptr : std::make_unique<sensors>(env);
  };
  book->invariants = {
      {{points_invariant,
        "Every node returns each acknowledged telemetry point, as corrected or deleted, and its roll-ups count it "
        "once."},
       [](const sim::plan&) -> std::unique_ptr<sim::checker> { return std::make_unique<points_checker>(); }}};
  book->mutants = mutants;
  book->scenarios = scenarios();
  book->workloads.push_back({1, R"(
[[sensor]]
device = "sensor"
count = [1, 2]
)"});
  return book;
}

}  // namespace bv::telemetry
