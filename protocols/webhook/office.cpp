#include "protocols/webhook/office.hpp"

#include <algorithm>

#include "actors/runtime/shard_of.hpp"
#include "protocols/edge/door/credentials.hpp"

namespace bv::webhook {
namespace {

/// Requests under way. Each endpoint has its share for itself, and one at least: so none waits for another's receiver.
constexpr std::size_t of_a_node_max = 512, of_an_endpoint_max = 32;
constexpr std::chrono::seconds winding_up_max{2};

runtime::event_kinds kinds_of(const runtime::event_interest& one) { return runtime::event_kinds::of({&one, 1}); }

}  // namespace

office::office(connector::event_store from, runtime::gateway& entities, const runtime::query_handler& list,
               maker_check check_maker, const edge::environment& around)
    : answers_(std::make_shared<connector::inbox>([this] { thread_.wake(); })),
      client_(around.config.of<http_client::outbound_settings>()),
      place_{from, entities, client_, *answers_, around.warn, std::move(check_maker)},
      roster_(entities, from.log, list, *answers_),
      wakes_for_(kinds_of(roster::interest(false))),
      thread_(
          from.log,
          [this](const runtime::event_kinds& grown) {
            const std::lock_guard lock(guard_);
            return wakes_for_.may_share(grown);
          },
          [this] { return turn(); }) {
  thread_.wake();
}

void office::stop() {
  answers_->close();
  thread_.stop();
}

std::optional<duration> office::turn() {
  answers_->work_off();
  const auto now = edge::machine_time();
  staff_desks(now);
  listen_for_desks();

  const auto here = std::ranges::count_if(endpoints_, [](const auto& one) { return one.second.here != nullptr; });
  const auto share = std::clamp<std::size_t>(of_a_node_max / std::max<std::size_t>(here, 1), 1, of_an_endpoint_max);
  const bool ending = winds_up_;
  auto first = roster_.wakes_at();
  bool all_rest = true;
  for (const auto& [name, one] : endpoints_) {
    if (!one.here) continue;
    if (const auto due = one.here->work(now, ending ? 0 : share)) first = std::min(*due, first.value_or(*due));
    all_rest = all_rest && (!ending || !one.here->at_work() || one.here->at_work()->rests());
  }
  if (ending && all_rest && wound_up_) std::exchange(wound_up_, {})->set_value();

  auto counted = count();
  const std::lock_guard lock(guard_);
  figures_ = std::move(counted);
  return first && !ending ? std::optional(std::max(*first - now, duration{})) : std::nullopt;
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

/// Before the desks read: what is committed after that wakes the thread.
void office::listen_for_desks() {
  auto kinds = kinds_of(roster::interest(!endpoints_.empty()));
  if (!endpoints_.empty())
    for (const auto& interest : roster::rights_interests()) kinds.add(kinds_of(interest));
  for (const auto& [name, one] : endpoints_)
    if (const auto* const working = one.here ? one.here->at_work() : nullptr; working && working->sends())
      for (const auto& interest : working->interests()) kinds.add(kinds_of(interest));
  const std::lock_guard lock(guard_);
  wakes_for_ = kinds;
}

office::figures office::count() const {
  figures made{place_.counted};
  for (const auto& [name, one] : endpoints_) {
    if (!one.here || !one.here->at_work()) continue;
    ++made.endpoints[one.here->state().status];
    made.retrying += one.here->state().live.retries.size();
    if (one.here->at_work()->sends()) made.behind_max = std::max(made.behind_max, one.here->at_work()->behind());
  }
  return made;
}

void office::measure(edge::metrics& page) const {
  using enum endpoint::webhook_status;
  std::unique_lock lock(guard_);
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

void office::wind_up() {
  if (winds_up_.exchange(true)) return;
  thread_.wake();
  end_.wait_for(winding_up_max);
}

}  // namespace bv::webhook
