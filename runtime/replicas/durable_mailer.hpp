#pragma once

#include <atomic>
#include <caf/send.hpp>
#include <mutex>
#include <optional>
#include <vector>

#include "base/mutation.hpp"
#include "runtime/replicas/shard_actor.hpp"
#include "storage/journal.hpp"

namespace bv::runtime {

/// Mails what the journal reports to the shards' actors.
class durable_mailer final : public storage::journal_listener {
 public:
  std::vector<caf::actor> shards;
  /// The journal takes nothing more, of any shard.
  std::atomic<bool> failed{false};
  /// And why not.
  [[nodiscard]] std::optional<error> why_failed() const {
    const std::lock_guard lock(mutex_);
    return why_failed_;
  }

  void on_durable(storage::shard_id shard, storage::log_index index) override {
    caf::anon_send(shards[shard.value], batch_durable{index});
  }
  void on_failed(storage::shard_id shard, storage::log_index index, const error& why) override {
    if (mutated("fsync-error-ignored")) return on_durable(shard, index);
    {
      const std::lock_guard lock(mutex_);
      if (!why_failed_) why_failed_ = why;
    }
    failed = true;  // before any client hears of it
    caf::anon_send(shards[shard.value], journal_failed{why});
  }
  void on_corruption(storage::shard_id shard, storage::log_index index, const error& why) override {
    caf::anon_send(shards[shard.value], log_corrupted{index, why});
  }

 private:
  mutable std::mutex mutex_;
  std::optional<error> why_failed_;
};

}  // namespace bv::runtime
