#include "runtime/turns/executors.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/logger.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/policy/unprofiled.hpp>
#include <caf/ref_counted.hpp>
#include <caf/resumable.hpp>
#include <chrono>
#include <utility>

// CAF's worker tells CAF's logger which actor runs. Nodes do not use that logger, and the cast that finds the actor costs
// 1,300 instructions per job.
#pragma push_macro("CAF_PUSH_AID_FROM_PTR")
#undef CAF_PUSH_AID_FROM_PTR
#define CAF_PUSH_AID_FROM_PTR(actor) static_cast<void>(0)
#include <caf/scheduler/coordinator.hpp>
#pragma pop_macro("CAF_PUSH_AID_FROM_PTR")

namespace bv::runtime {
namespace {

/// A job that has run for longer is not expected to end soon.
constexpr duration short_job_max = std::chrono::microseconds{250};
/// Of each running executor. More foreground jobs wake another one.
constexpr std::size_t waiting_jobs_max = 4;
constexpr duration watch_interval = std::chrono::milliseconds{2};
/// The watcher goes to sleep for good when no job has relied on it for this long.
constexpr duration watch_for = std::chrono::milliseconds{10};

class deferred_mail final : public caf::resumable, public caf::ref_counted {
 public:
  deferred_mail(caf::actor receiver, caf::message content)
      : receiver_(std::move(receiver)),
        mail_(caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, std::move(content))) {}

  resume_result resume(caf::execution_unit* on, std::size_t /*messages_max*/) override {
    receiver_->enqueue(std::move(mail_), on);
    return done;
  }
  void intrusive_ptr_add_ref_impl() override { ref(); }
  void intrusive_ptr_release_impl() override { deref(); }

 private:
  const caf::actor receiver_;
  caf::mailbox_element_ptr mail_;
};

/// Connects CAF's worker threads to `executors`.
struct executor_policy : caf::policy::unprofiled {
  struct coordinator_data : executors {
    explicit coordinator_data(caf::scheduler::abstract_coordinator* /*parent*/) {}
  };
  struct worker_data {
    explicit worker_data(caf::scheduler::abstract_coordinator* /*parent*/) {}
    std::optional<job_class> running;
  };

  void central_enqueue(auto* coordinator, caf::resumable* job) {
    coordinator->data().submit(job, job_class::foreground);
  }
  void external_enqueue(auto* worker, caf::resumable* job) { central_enqueue(worker->parent(), job); }
  void internal_enqueue(auto* worker, caf::resumable* job) { central_enqueue(worker->parent(), job); }
  void resume_job_later(auto* worker, caf::resumable* job) {
    worker->parent()->data().submit(job, worker->data().running.value_or(job_class::foreground));
  }
  caf::resumable* dequeue(auto* worker) {
    const auto next = worker->parent()->data().next(worker->data().running);
    worker->data().running = next.kind;
    return next.job;
  }
  void before_shutdown(auto* worker) { worker->parent()->data().leave(); }
  void foreach_resumable(auto* /*worker*/, auto /*visit*/) {}
  void foreach_central_resumable(auto* coordinator, auto visit) {
    while (const auto left = coordinator->data().take_remaining()) visit(left->job);
  }
};

using executor_coordinator = caf::scheduler::coordinator<executor_policy>;

}  // namespace

duration monotonic_now() {
  return std::chrono::steady_clock::now().time_since_epoch();  // tidy-allow: clock: decides only who runs next
}

void executors::install(caf::actor_system_config& config) { config.load<executor_coordinator>(); }

executors* executors::of(caf::actor_system& system) {
  auto* const coordinator = dynamic_cast<executor_coordinator*>(&system.scheduler());
  return coordinator != nullptr ? &coordinator->data() : nullptr;
}

void executors::submit(caf::resumable* job, job_class kind) {
  const auto now = monotonic_now();
  std::unique_lock lock(mutex_);
  queue_.push(job, kind, now);
  auto* const sleeper = choose_sleeper(now);
  lock.unlock();
  if (sleeper != nullptr) sleeper->notify_one();
}

void executors::send(caf::actor receiver, caf::message content, job_class kind) {
  submit(new deferred_mail(std::move(receiver), std::move(content)), kind);
}

bool executors::runs_recent_job(duration now) const {
  return running_foreground_ > 0 && now < foreground_began_ + short_job_max;
}

/// For the jobs in the queue. Null if they can wait for an executor that is awake.
std::condition_variable* executors::choose_sleeper(duration now) {
  if (wake_ups_ > 0 || watcher_woken_) return nullptr;  // that executor chooses again
  if (runs_recent_job(now) && queue_.size(job_class::foreground) < waiting_jobs_max * running_foreground_) {
    left_waiting_at_ = now;
    if (has_watcher_) return nullptr;
  }
  if (sleepers_ > 0) {
    --sleepers_;
    ++wake_ups_;
    return &wake_sleeper_;
  }
  watcher_woken_ = has_watcher_;
  return has_watcher_ ? &wake_watcher_ : nullptr;
}

run_queue::entry executors::next(std::optional<job_class> finished) {
  auto now = monotonic_now();
  std::unique_lock lock(mutex_);
  if (finished && finished != job_class::background) --running_foreground_;
  for (;; now = monotonic_now()) {
    if (const auto found = queue_.pop(now, runs_recent_job(now))) {
      if (found->kind != job_class::background) {
        ++running_foreground_;
        foreground_began_ = now;
      }
      auto* const sleeper = queue_.empty() ? nullptr : choose_sleeper(now);
      lock.unlock();
      if (sleeper != nullptr) sleeper->notify_one();
      return *found;
    }
    wait_for_work(lock, now);
  }
}

void executors::wait_for_work(std::unique_lock<std::mutex>& lock, duration now) {
  if (!has_watcher_ && (!queue_.empty() || now < left_waiting_at_ + watch_for)) {
    has_watcher_ = true;
    wake_watcher_.wait_for(lock, watch_interval, [this] { return watcher_woken_; });
    has_watcher_ = watcher_woken_ = false;
    return;
  }
  ++sleepers_;
  wake_sleeper_.wait(lock, [this] { return wake_ups_ > 0; });
  --wake_ups_;
}

void executors::leave() {
  const std::lock_guard lock(mutex_);
  --running_foreground_;
}

std::optional<run_queue::entry> executors::take_remaining() {
  const std::lock_guard lock(mutex_);
  return queue_.pop(monotonic_now(), false);
}

}  // namespace bv::runtime
