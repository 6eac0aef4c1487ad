// The audience's thread. It sleeps until the log grows, somebody comes, goes or can catch up, or a heartbeat is due.
#include "protocols/edge/live/hub.hpp"

#include <algorithm>
#include <future>
#include <mutex>
#include <utility>

#include "protocols/edge/live/audience.hpp"
#include "runtime/log/log_thread.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::edge {

struct hub::parts {
  using clock = std::chrono::steady_clock;

  parts(const event_source& source, std::chrono::milliseconds h) : from(source), heartbeat(h) {}

  const event_source& from;
  const duration heartbeat;

  std::mutex guard;
  std::atomic<std::size_t> listeners{0};
  bool stopping = false;
  std::vector<std::shared_ptr<seat>> added, stirred;
  std::vector<ephemeral_message> notices;

  // Of the thread.
  audience all{from};
  log_horizon horizon;
  clock::time_point next_look, next_retry, next_heartbeats;
  std::optional<clock::time_point> head_waits_since;
  duration retry_delay = runtime::deferred_read_delay;

  std::optional<duration> turn();
  void look_around();
  void limit_wait_of_head();
  void stir(std::shared_ptr<seat> one);

  /// Without listeners a commit must not wake it. Last: it uses all the others.
  runtime::log_thread thread{from.events, [this](const auto&) { return listeners > 0; }, [this] { return turn(); }};
};

std::optional<duration> hub::parts::turn() {
  decltype(notices) passed_on;
  {
    const std::lock_guard lock(guard);
    passed_on.swap(notices);
    for (auto& one : std::exchange(added, {})) all.add(std::move(one));
    for (auto& one : std::exchange(stirred, {})) all.stir(std::move(one));
  }
  look_around();
  const auto before = all.size();
  if (all.has_postponed() && clock::now() >= next_retry) {
    all.retry_postponed();
    retry_delay = std::min(2 * retry_delay, runtime::deferred_read_delay);
    next_retry = clock::now() + retry_delay;
  }
  if (all.turn(horizon)) thread.wake();
  limit_wait_of_head();
  // A page from another node usually takes a round trip. Streams that make no progress are retried less and less often.
  if (all.take_progress() && all.has_postponed()) {
    retry_delay = std::chrono::milliseconds{1};
    next_retry = std::min(next_retry, clock::now() + retry_delay);
  }
  for (const auto& message : passed_on) all.pass_on(message);
  listeners -= before - all.size();
  if (all.size() == 0) return std::nullopt;
  const auto now = clock::now();
  constexpr duration heartbeat_batch_interval = std::chrono::milliseconds{2};
  if (now >= next_look) {
    all.greet_the_quiet();
    next_look = now + heartbeat / 2;
    next_heartbeats = now + heartbeat_batch_interval;
  } else if (now >= next_heartbeats) {
    all.send_heartbeats();
    next_heartbeats = now + heartbeat_batch_interval;
  }
  if (all.has_heartbeats()) return duration(next_heartbeats - now);
  if (all.has_postponed()) return std::max(duration(next_retry - now), duration{});
  return all.is_head_waiting() ? runtime::deferred_read_delay : duration(next_look - now);
}

void hub::parts::limit_wait_of_head() {
  constexpr duration wait_max = std::chrono::milliseconds{500};
  if (!all.is_head_waiting()) return head_waits_since.reset();
  if (!head_waits_since) head_waits_since = clock::now();
  if (clock::now() - *head_waits_since < wait_max) return;
  all.release_head();
  thread.wake();
}

/// Finds out how far the logs may be told.
void hub::parts::look_around() {
  auto settled = ends_of(from.events);
  if (settled == horizon.settled) return;
  // If a node that stops drops the function, its promise goes with it, and that ends the wait too.
  auto here = std::make_shared<std::promise<void>>();
  const auto causes = here->get_future();
  when_causes_are_here(from, [here = std::move(here)] { here->set_value(); });
  causes.wait();
  horizon = {std::move(settled), ends_of(from.events)};
}

void hub::parts::stir(std::shared_ptr<seat> one) {
  const std::lock_guard lock(guard);
  stirred.push_back(std::move(one));
  thread.wake();
}

hub::hub(const event_source& from, std::chrono::milliseconds heartbeat)
    : parts_(std::make_shared<parts>(from, heartbeat)) {}

hub::~hub() { stop(); }

bool hub::listen(event_filter wanted, runtime::log_cursor after, std::shared_ptr<const void> lease,
                 const listener_maker& make) {
  auto& p = *parts_;
  const std::lock_guard lock(p.guard);
  if (p.stopping) return false;
  auto made = std::make_shared<seat>();
  made->lease = std::move(lease);
  made->filter = std::move(wanted);
  made->at = std::move(after);
  made->to = make([at = std::weak_ptr(parts_), of = std::weak_ptr(made)] {
    auto one = of.lock();
    if (!one || (one->level && !one->to->gone())) return;
    if (const auto still_there = at.lock()) still_there->stir(std::move(one));
  });
  ++p.listeners;
  p.added.push_back(std::move(made));
  p.thread.wake();
  return true;
}

void hub::pass_on(ephemeral_message message) {
  constexpr std::size_t notices_waiting_max = 4096;
  const std::lock_guard lock(parts_->guard);
  if (parts_->listeners == 0 || parts_->notices.size() == notices_waiting_max) return;
  parts_->notices.push_back(std::move(message));
  parts_->thread.wake();
}

void hub::stop() {
  {
    const std::lock_guard lock(parts_->guard);
    parts_->stopping = true;
  }
  parts_->thread.stop();
}

}  // namespace bv::edge
