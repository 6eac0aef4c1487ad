#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <utility>
#include <vector>

#include "runtime/log/event_log.hpp"

namespace bv::runtime {

/// The handlers that are called when a log grows. Threads: any.
struct growth_followers : std::enable_shared_from_this<growth_followers> {
  std::shared_ptr<void> add(event_log::growth_handler grown) {
    const std::unique_lock lock(mutex);
    const auto ticket = next_ticket++;
    by_ticket.emplace_back(ticket, std::move(grown));
    return std::shared_ptr<void>(nullptr, [all = shared_from_this(), ticket](void*) {
      const std::unique_lock leave(all->mutex);
      std::erase_if(all->by_ticket, [&](const auto& entry) { return entry.first == ticket; });
    });
  }

  void notify(storage::shard_id shard, const event_kinds& kinds) {
    const std::shared_lock lock(mutex);
    for (const auto& [ticket, grown] : by_ticket) grown(shard, kinds);
  }

  std::shared_mutex mutex;
  std::vector<std::pair<std::uint64_t, event_log::growth_handler>> by_ticket;  ///< contiguous: each commit calls all
  std::uint64_t next_ticket = 0;
};

}  // namespace bv::runtime
