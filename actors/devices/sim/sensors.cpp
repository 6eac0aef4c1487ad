// A sensor sends one point at a time and repeats it until a node acknowledges it. It also sends points again and sends
// late ones, whose values must have no effect. Half of these are corrections, which count if they are of the newest
// point. Its last message is always one of them.

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/simulation/workload.hpp>

#include "actors/devices/sim/simulation.hpp"
#include "actors/devices/telemetry/contracts/batch.hpp"
#include "actors/devices/telemetry/contracts/partition.hpp"

namespace bv::devices {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t levels = 10;
constexpr duration resend_after = 2s, before_last_point = 3s;

struct sensor {
  std::string device;
  std::int64_t points_left;
  std::chrono::milliseconds interval;
  std::uint32_t change_percent, late_percent;
  std::int64_t newest_ms = 0;
  double level = 0;
  std::uint64_t acknowledged = 0;
};

class sensors final : public sim::workload {
 public:
  sensors(const sim::workload_environment& env, std::vector<sensor> all)
      : world_(env.in), chance_(env.what.seed), all_(std::move(all)) {}

  void start() override {
    for (auto& one : all_) world_.time().after(one.interval, [this, &one] { measure(one); });
  }
  [[nodiscard]] bool done() const override { return finished_ == all_.size(); }

 private:
  double any_level() { return static_cast<double>(chance_.below(levels)); }

  void measure(sensor& from) {
    const bool is_last = from.points_left == 0;
    if (is_last || (from.newest_ms > 0 && sim::lots::happens(from.late_percent, chance_))) {
      from.points_left -= is_last ? 1 : 0;
      return send(from, from.newest_ms - static_cast<std::int64_t>(chance_.below(3) * 700), any_level(),
                  chance_.below(2) == 0);
    }
    --from.points_left;
    if (sim::lots::happens(from.change_percent, chance_)) from.level = any_level();
    from.newest_ms = world_.time().now().ns / 1'000'000;
    send(from, from.newest_ms, from.level, false);
  }

  void send(sensor& from, std::int64_t at_ms, double value, bool replaces) {
    telemetry::chunk_writer chunk;
    chunk.add(from.device, "level", at_ms, value, {.replaces = replaces});
    runtime::command_request request{};
    request.entity = telemetry::partition_key(entity_key::default_tenant, telemetry::partition_of(from.device));
    namespace partition = telemetry::partition;
    const partition::append batch{chunk.finish(), {}};
    request.command = partition::contract::encode(replaces ? partition::command(partition::append_detailed{batch})
                                                           : partition::command(batch));
    request.from.source = runtime::origin::node;
    attempt(from, request, from.acknowledged);
  }

  void attempt(sensor& from, const runtime::command_request& request, std::uint64_t number) {
    if (from.acknowledged != number) return;
    world_.time().after(resend_after, [this, &from, request, number] { attempt(from, request, number); });
    auto& node = *world_.nodes()[chance_.below(world_.nodes().size())];
    if (!node.serving()) return;
    node.ask(request, [this, &from, number](const result<runtime::receipt>& outcome) {
      if (from.acknowledged != number || (!outcome && !runtime::is_refusal(outcome.error().kind))) return;
      ++from.acknowledged;
      if (from.points_left < 0) return void(++finished_);
      world_.time().after(from.points_left == 0 ? before_last_point : from.interval, [this, &from] { measure(from); });
    });
  }

  sim::world& world_;
  runtime::random_source chance_;
  std::vector<sensor> all_;
  std::size_t finished_ = 0;
};

std::vector<sim::client_step> register_sensor(const sim::prop& one) {
  return {sim::ask_step{.entity = "bv_device/" + one.name, .command = "put", .body = "{}"}};
}

}  // namespace

sim::prop_kind sensor_kind() {
  return {.word = "level_sensor",
          .name = "device",
          .type = "bv_device",
          .numbers = {{"points", 60, 1, 1'000'000},
                      {"interval_ms", 500, 1, 3'600'000},
                      {"change_percent", 20, 0, 100},
                      {"late_percent", 10, 0, 90}},
          .make = register_sensor};
}

std::unique_ptr<sim::workload> make_sensors(const sim::workload_environment& env) {
  std::vector<sensor> all;
  for (const auto& [kind, name, numbers] : env.what.props)
    if (kind == "level_sensor")
      all.push_back({name, numbers[0], std::chrono::milliseconds{numbers[1]}, static_cast<std::uint32_t>(numbers[2]),
                     static_cast<std::uint32_t>(numbers[3])});
  return all.empty() ? nullptr : std::make_unique<sensors>(env, std::move(all));
}

}  // namespace bv::devices
