#include "protocols/connector/node/task_thread.hpp"

#include <algorithm>

#include "protocols/edge/door/credentials.hpp"

namespace bv::connector {
namespace {

/// A connector's cursor also has to pass the events that it does not send, or each search for its lag gets longer.
constexpr std::size_t ignored_batches_max = 1024;

bool is_same_interest(const runtime::event_interest& left, const runtime::event_interest& right) {
  return left.type == right.type && left.ordinals == right.ordinals;
}

}  // namespace

task_thread::task_thread(runtime::event_log& log, const runtime::event_interest& control, const task_maker& make)
    : control_kinds_(runtime::event_kinds::of({&control, 1})),
      thread_(
          log, [this](const runtime::event_kinds& grown) { return wakes_for(grown); }, [this] { return turn(); }) {
  auto task = make([this] { thread_.wake(); });
  {
    const std::lock_guard lock(mutex_);
    task_ = std::move(task);
    started_ = true;
  }
  thread_.wake();
}

bool task_thread::wakes_for(const runtime::event_kinds& grown) {
  if (control_kinds_.may_share(grown)) return true;
  const std::lock_guard lock(mutex_);
  if (!sent_kinds_) return false;
  ++ignored_batches_;
  return sent_kinds_->may_share(grown) || ignored_batches_ >= ignored_batches_max;
}

std::optional<duration> task_thread::turn() {
  if (const std::lock_guard lock(mutex_); !started_ || has_ended_) return std::nullopt;
  const bool ending = winds_up_;
  if (ending) task_->wind_up();
  const auto due = task_->turn(edge::machine_time());
  const auto figures = task_->figures();
  const auto sent = task_->sent_events();
  const bool sent_changed = !std::ranges::equal(sent, sent_, is_same_interest);
  if (sent_changed) sent_.assign(sent.begin(), sent.end());
  if (ending && task_->rests()) task_.reset();

  const std::lock_guard lock(mutex_);
  figures_ = figures;
  ignored_batches_ = 0;
  has_ended_ = !task_;
  if (has_ended_) ended_.notify_all();
  if (sent_changed) {
    sent_kinds_ = sent_.empty() ? std::nullopt : std::optional(runtime::event_kinds::of(sent_));
    return duration{};  // an event of a new kind that was committed during this turn has not woken the thread
  }
  return due ? std::optional(std::max(*due - edge::machine_time(), duration{})) : std::nullopt;
}

connector_figures task_thread::figures() const {
  const std::lock_guard lock(mutex_);
  return figures_;
}

void task_thread::wind_up() {
  winds_up_ = true;
  thread_.wake();
}

void task_thread::stop(std::chrono::steady_clock::time_point deadline) {
  {
    std::unique_lock lock(mutex_);
    ended_.wait_until(lock, deadline, [this] { return has_ended_; });
  }
  thread_.stop();
  task_.reset();
  const std::lock_guard lock(mutex_);
  has_ended_ = true;
}

}  // namespace bv::connector
