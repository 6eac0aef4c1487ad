#include "tools/connector_sim/broker.hpp"

#include <algorithm>

#include "sim/plan/lots.hpp"

namespace bv::connector_sim {
namespace {

constexpr sim::span usual_latency{std::chrono::microseconds{200}, std::chrono::milliseconds{20}};
constexpr sim::span long_latency{std::chrono::milliseconds{100}, std::chrono::seconds{2}};
constexpr std::uint32_t long_latency_percent = 5;

}  // namespace

broker::broker(const sim::workload_environment& env, std::string name, broker_faults faults)
    : time_(env.in.time()),
      trace_(env.log),
      name_(std::move(name)),
      faults_(faults),
      faults_end_(time_.now() + env.what.time.warm_up + env.what.time.chaos),
      random_(runtime::derive_seed(env.what.seed, name_)) {
  if (faults_.outage_percent > 0) plan_outage();
}

void broker::plan_outage() {
  const auto length = sim::draw({faults_.outage_max / 2, faults_.outage_max}, random_);
  const auto mean_uptime = length * (100 - faults_.outage_percent) / faults_.outage_percent;
  const auto start = time_.now() + sim::draw({mean_uptime / 2, mean_uptime * 3 / 2}, random_);
  if (start >= faults_end_) return;
  time_.at(start, [this] {
    up_ = false;
    ++outages_;
    note("goes down");
  });
  time_.at(std::min(start + length, faults_end_), [this] {
    up_ = true;
    note("is back");
    plan_outage();
  });
}

bool broker::fault_occurs(std::uint32_t percent) {
  return time_.now() < faults_end_ && sim::lots::happens(percent, random_);
}

void broker::after_latency(std::function<void()> action) {
  const auto& latency = fault_occurs(long_latency_percent) ? long_latency : usual_latency;
  time_.after(sim::draw(latency, random_), std::move(action));
}

void broker::note(std::string_view text) const { trace_.add(time_.now(), sim::trace_kind::service, name_, text); }

}  // namespace bv::connector_sim
