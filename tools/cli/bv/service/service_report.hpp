#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/result.hpp"
#include "tools/cli/bv/service/notify_socket.hpp"

namespace bv::tools {

/// What a node tells its service manager (ADR 0020). One thread.
///
///   READY=1              it serves; or it waits for what no restart brings: other nodes, room on the disk
///   EXTEND_TIMEOUT_USEC  while it recovers: that ends no sooner for being begun again
///   WATCHDOG=1           a shard's actor has answered since the last one; that takes no other node
///   STATUS=              what /readyz says
///   STOPPING=1           it drains
class service_report {
 public:
  using instant = std::chrono::steady_clock::time_point;
  /// Asks the shard that `number` leads to, and has `answered` called on any thread, whatever the answer.
  using probe = std::function<void(std::uint64_t number, std::function<void()> answered)>;

  explicit service_report(service_manager to) : to_(std::move(to)) {}

  /// The data folder is about to be opened, and until then nobody will look().
  void on_opening();
  /// To be called a few times a second; `ready` as running_node's.
  void look(const result<void>& ready, const probe& ask, instant now);
  /// Likewise, while it has no cluster yet, and so no shards.
  void look_while_waiting(instant now);
  void on_stopping();
  void on_failed(const error& why);

 private:
  /// A node that is started again has no majority for a moment; whoever restarts one after the other must wait that out.
  static constexpr std::chrono::seconds waits_for_at_least{5};
  static constexpr std::chrono::seconds between_signs_max{1};
  /// RocksDB reads its write-ahead log, and says nothing meanwhile.
  static constexpr std::chrono::minutes silence_of_a_start_max{5};

  bool tell(const std::string& lines) const { return to_.tell && to_.tell(lines); }
  void tell_status(std::string status);
  void ask_for_time() const;

  const service_manager to_;
  std::string status_;  ///< the last that was taken
  bool told_ready_ = false;
  std::optional<instant> waits_since_, last_sign_;
  std::uint64_t probes_ = 0;
  std::shared_ptr<std::atomic<bool>> answered_;  ///< the last probe; null: there was none
};

}  // namespace bv::tools
