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
  /// `around` and `random` must outlive it.
  companion_host(const shard::environment& around, random_source& random);

  timestamp now() const override { return around_.time.now(); }
  random_source& random() override { return random_; }
  tracer* tracing() override { return around_.tracing; }
  void ask(command_request request, receipt_handler answer) override;
  void view(view_request request, view_handler answer) override;
  void after(duration delay, std::function<void()> action) override;
  std::function<void(result<bytes>)> on_shard(std::function<void(result<bytes>)> handler) override;
  [[nodiscard]] bool all_committed() const override;
  void when_committed(std::function<void()> action) override;

 private:
  const shard::environment& around_;
  random_source& random_;
  const std::shared_ptr<const shard_door> door_;
  std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);
};

}  // namespace bv::runtime
