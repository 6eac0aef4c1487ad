#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "base/schema/cluster/frames.hpp"
#include "base/time.hpp"
#include "runtime/partial/shard_calls.hpp"
#include "runtime/partial/shard_holdings.hpp"

namespace bv::runtime {

/// Both ends of shard_calls. A call goes to the source of the shard's feed first, and to the other replicas in turn if
/// that one is unreachable, silent, behind, or responds with `unavailable`. Threads: any.
class call_exchange final : public shard_calls {
 public:
  struct environment {
    node_id self;
    shard_holdings& holdings;
    std::function<bool(node_id, storage::shard_id, frames::content)> send;
    /// The other nodes that are reachable and may hold the shard.
    std::function<std::vector<node_id>(storage::shard_id)> replicas_of;
    /// Runs the action on an actor that may wait for the disk.
    std::function<void(duration delay, std::function<void()>)> schedule;
    std::function<bool()> may_wait;
    std::uint64_t first_number = 0;  ///< differs between the processes of a node
  };
  explicit call_exchange(environment around) : around_(std::move(around)), next_number_(around_.first_number) {}

  void serve(std::string name, service handler) override;
  [[nodiscard]] node_id source_of(storage::shard_id shard) const override;
  void call(storage::shard_id shard, std::string_view name, bytes request, responder done) override;
  [[nodiscard]] bool may_wait() const override { return around_.may_wait(); }

  void on_call(node_id from, storage::shard_id shard, frames::call request, frame_credit credit);
  void on_reply(node_id from, frames::reply reply);
  /// Fails all calls with `stopping`, now and later, and runs no further service.
  void close();

 private:
  static constexpr duration tick_interval = std::chrono::milliseconds{20};
  /// In ticks: the wait for one replica, for any replica, and for one that is no longer behind or busy.
  static constexpr unsigned attempt_ticks_max = 100, call_ticks_max = 300, retry_ticks_max = 100;
  static constexpr unsigned pause_ticks_max = 10;
  static constexpr std::size_t calls_max = 4096;

  struct open_call {
    storage::shard_id shard;
    frames::call frame;
    responder done;
    node_id asked = {};  ///< most recently
    bool is_under_way = false;
    unsigned age_ticks = 0, next_attempt_tick = 0, attempts = 0;
    std::optional<error> last_error = {};
  };

  void attempt(std::uint64_t number);
  [[nodiscard]] node_id next_replica(const open_call& call) const;
  void finish(std::uint64_t number, result<bytes> outcome);
  void tick();
  void reply(node_id to, storage::shard_id shard, std::uint64_t number, result<bytes> outcome);

  const environment around_;
  mutable std::mutex mutex_;
  std::map<std::string, service, std::less<>> services_;
  std::map<std::uint64_t, open_call> calls_;
  std::uint64_t next_number_;
  bool is_ticking_ = false, is_closed_ = false;
};

}  // namespace bv::runtime
