#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <stop_token>
#include <utility>

#include "base/time.hpp"
#include "runtime/replication/types.hpp"

namespace bv::runtime {

/// Passes a peer's batches from the shard's actor to the thread that waits for them. Threads: any.
class batch_fetcher {
 public:
  /// `first_session` is random, so that responses to an earlier process are ignored.
  explicit batch_fetcher(std::uint64_t first_session) : next_session_(first_session) {}

  /// Calls `send` with a session number, and blocks. Nothing if `send` returns false or no response arrives.
  std::optional<replication::mend_answer> fetch(const std::function<bool(std::uint64_t)>& send, duration timeout,
                                                const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    const auto slot = responses_.try_emplace(next_session_++).first;
    lock.unlock();
    const bool is_sent = send(slot->first);
    lock.lock();
    if (is_sent) arrived_.wait_for(lock, stop, timeout, [&] { return slot->second.has_value(); });
    return std::move(responses_.extract(slot).mapped());
  }

  /// Ignores a response for which no thread waits.
  void receive(const replication::mend_answer& response) {
    const std::lock_guard lock(mutex_);
    const auto slot = responses_.find(response.session);
    if (slot == responses_.end()) return;
    slot->second = response;
    arrived_.notify_all();
  }

 private:
  std::mutex mutex_;
  std::condition_variable_any arrived_;
  std::uint64_t next_session_;
  std::map<std::uint64_t, std::optional<replication::mend_answer>> responses_;
};

}  // namespace bv::runtime
