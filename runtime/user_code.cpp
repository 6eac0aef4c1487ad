#include "runtime/user_code.hpp"

#include <algorithm>
#include <atomic>
#include <exception>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>

#include "base/threads/remote_rows.hpp"

namespace bv::runtime {
namespace {

/// For a lock that is taken twice per call and is almost never contended. It is cheaper than a std::mutex.
class yielding_mutex {
 public:
  void lock() {
    while (is_locked_.exchange(true, std::memory_order_acquire)) std::this_thread::yield();
  }
  void unlock() { is_locked_.store(false, std::memory_order_release); }

 private:
  std::atomic<bool> is_locked_ = false;
};

/// The call that one thread is in. Only that thread writes it; the mutex keeps the scope alive while a sample reads it.
struct thread_call {
  yielding_mutex mutex;
  const user_code_scope* scope = nullptr;
  std::uint64_t number = 0;
};

/// Global because threads belong to the process. Only hang_detector reads it, so no simulated run depends on it.
struct thread_call_list {
  std::mutex mutex;
  std::uint64_t next_thread = 0;
  std::map<std::uint64_t, std::weak_ptr<thread_call>> by_thread;
};

thread_call_list& all_thread_calls() {
  static thread_call_list list;
  return list;
}

thread_call& this_thread_call() {
  thread_local const auto call = [] {
    auto made = std::make_shared<thread_call>();
    auto& list = all_thread_calls();
    const std::lock_guard lock(list.mutex);
    std::erase_if(list.by_thread, [](const auto& entry) { return entry.second.expired(); });
    list.by_thread.emplace(list.next_thread++, made);
    return made;
  }();
  return *call;
}

}  // namespace

void user_code_scope::enter() {
  auto& call = this_thread_call();
  if (call.scope) return;
  const std::lock_guard lock(call.mutex);
  call.scope = this;
  ++call.number;
}

user_code_scope::~user_code_scope() {
  auto& call = this_thread_call();
  if (call.scope != this) return;
  const std::lock_guard lock(call.mutex);
  call.scope = nullptr;
}

error user_code_scope::exception_error() const {
  error failed{error_kind::internal, "handler_failed", name() + " threw an exception"};
  try {
    throw;
  } catch (const row_read_failed& thrown) {
    return thrown.why;
  } catch (const std::exception& thrown) {
    failed.context = thrown.what();
  } catch (...) {
    failed.context = "not a std::exception";
  }
  return failed;
}

std::vector<std::string> hang_detector::sample(instant now) {
  const auto elapsed = std::min<instant::duration>(now - std::exchange(sampled_at_, now), sample_gap_max);
  const auto before = std::exchange(running_for_, {});
  std::vector<std::string> hanging;
  auto& list = all_thread_calls();
  const std::lock_guard list_lock(list.mutex);
  for (const auto& [thread, weak_call] : list.by_thread) {
    const auto call = weak_call.lock();
    if (!call) continue;
    const std::lock_guard lock(call->mutex);
    if (!call->scope) continue;
    const call_id id{thread, call->number};
    auto& running_for = running_for_[id];
    if (const auto seen = before.find(id); seen != before.end()) running_for = seen->second + elapsed;
    if (running_for >= threshold) hanging.push_back(call->scope->name());
  }
  return hanging;
}

}  // namespace bv::runtime
