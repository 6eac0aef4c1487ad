#include "protocols/webhook/office.hpp"

#include <algorithm>

#include "protocols/connector/delivery/retry_schedule.hpp"
#include "runtime/shard_of.hpp"

namespace bv::webhook {
namespace {

/// Requests under way. Each endpoint has its share for itself, and one at least: so none waits for another's receiver.
constexpr std::size_t of_a_node_max = 512, of_an_endpoint_max = 32;

}  // namespace

office::office(const office_host& host, std::function<void()> wake)
    : answers_(std::make_shared<connector::inbox>(std::move(wake))),
      client_(host.environment.config.of<http_client::outbound_settings>()),
      place_{host.store, host.entities, client_, *answers_, host.environment.warn, host.check_maker, host.tracer},
      roster_(host.entities, host.store.log, host.list, *answers_),
      metrics_(host.metrics) {}

std::optional<timestamp> office::turn(timestamp now) {
  answers_->work_off();
  staff_desks(now);

  const auto here = std::ranges::count_if(endpoints_, [](const auto& one) { return one.second.here != nullptr; });
  const auto share = std::clamp<std::size_t>(of_a_node_max / std::max<std::size_t>(here, 1), 1, of_an_endpoint_max);
  auto due = roster_.wakes_at();
  for (const auto& [name, one] : endpoints_)
    if (one.here) connector::keep_earliest(due, one.here->work(now, ending_ ? 0 : share));
  collect_interests();
  metrics_.update(count());
  return ending_ ? std::nullopt : due;
}

bool office::rests() const {
  return std::ranges::all_of(endpoints_, [](const auto& entry) {
    const auto& here = entry.second.here;
    return !here || !here->at_work() || here->at_work()->rests();
  });
}

void office::staff_desks(timestamp now) {
  for (const auto& key : roster_.touched(now))
    if (const auto& one = endpoints_.try_emplace(key.text(), known_endpoint{key}).first->second; one.here)
      one.here->touch();
  if (roster_.take_rights_changed())
    for (const auto& [name, one] : endpoints_)
      if (one.here) one.here->recheck_maker();
  std::erase_if(endpoints_, [](const auto& one) { return one.second.here && one.second.here->is_removed(); });
  const auto& log = place_.from.log;
  for (auto& [name, one] : endpoints_) {
    if (!log.led_here(runtime::shard_of(one.key, log.shard_count())))
      one.here.reset();
    else if (!one.here)
      one.here = std::make_shared<desk>(place_, one.key);
  }
}

void office::collect_interests() {
  interests_.clear();
  if (!endpoints_.empty()) interests_ = roster::rights_interests();
  for (const auto& [name, one] : endpoints_)
    if (const auto* const working = one.here ? one.here->at_work() : nullptr; working && working->sends())
      interests_.insert(interests_.end(), working->interests().begin(), working->interests().end());
}

delivery_metrics::figures office::count() const {
  delivery_metrics::figures made{place_.counted};
  for (const auto& [name, one] : endpoints_) {
    if (!one.here || !one.here->at_work()) continue;
    ++made.endpoints[one.here->state().status];
    made.retrying += one.here->state().live.retries.size();
    if (one.here->at_work()->sends()) made.behind_max = std::max(made.behind_max, one.here->at_work()->behind());
  }
  return made;
}

void delivery_metrics::update(figures latest) {
  const std::lock_guard lock(mutex_);
  figures_ = std::move(latest);
}

void delivery_metrics::measure(edge::metrics& page) const {
  using enum endpoint::webhook_status;
  std::unique_lock lock(mutex_);
  auto now = figures_;
  lock.unlock();
  const auto number = [](std::uint64_t count) { return static_cast<double>(count); };
  page.counters("webhook_attempts_total", "Requests to endpoints.", "outcome",
                {{"delivered", number(now.counted.delivered)}, {"failed", number(now.counted.failed)}});
  page.counter("webhook_given_up_total", "Events abandoned after their last delivery attempt failed.",
               number(now.counted.given_up));
  page.counter("webhook_losses_total", "Times that retention dropped events before they were delivered to an endpoint.",
               number(now.counted.losses));
  page.gauges(
      "webhook_endpoints", "Endpoints that this node delivers to.", "status",
      {{"active", now.endpoints[active]}, {"paused", now.endpoints[paused]}, {"disabled", now.endpoints[disabled]}});
  page.gauge("webhook_retrying", "Entities whose events are queued behind a failed delivery.", number(now.retrying));
  page.gauge("webhook_events_behind", "Lag of the slowest active endpoint, in log events.", number(now.behind_max));
}

}  // namespace bv::webhook
