#pragma once

#include <memory>

#include "runtime/clock.hpp"
#include "runtime/entities/companion.hpp"
#include "runtime/gateway.hpp"
#include "runtime/random.hpp"
#include "runtime/shards/shard.hpp"

namespace bv::runtime {

/// The services that a shard gives to one companion. Whatever comes back after the companion is gone is dropped:
/// the next companion of the entity asks again, with the same ids.
class companion_host final : public companion_services {
 public:
  /// `owner` must outlive it.
  explicit companion_host(shard& owner) : shard_(owner), around_(owner.around_), door_(around_.host.door()) {}

  /// The companion is about to get a state or a response whose record may not be released (companion_host.cpp).
  void depend_on_decisions() { depends_on_ = shard_.pipeline_.last_index(); }

  timestamp now() const override { return around_.time.now(); }
  random_source& random() override { return shard_.random_; }
  tracer* tracing() override { return around_.tracing; }
  void ask(command_request request, receipt_handler answer) override;
  void view(view_request request, view_handler answer) override;
  void after(duration delay, std::function<void()> action) override;
  void set_alarm(duration delay, std::function<void()> action) override;
  void cancel_alarm() override { alarm_.reset(); }
  std::function<void(result<bytes>)> on_shard(std::function<void(result<bytes>)> handler) override;
  void run_in_slice(std::function<void(bool was_postponed)> work) override;
  void count_at_commit(counter& total) override;
  [[nodiscard]] bool all_committed() const override;
  void when_committed(std::function<void()> action) override;

 private:
  [[nodiscard]] bool awaits_release() const { return !shard_.is_released(depends_on_); }

  shard& shard_;
  const shard::environment& around_;
  storage::log_index depends_on_;
  std::shared_ptr<const bool> alarm_;
  const std::shared_ptr<const shard_door> door_;
  std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);
};

}  // namespace bv::runtime
