#pragma once

#include <memory>

#include "base/config/values.hpp"
#include "sagas/engine/resilience/downstream.hpp"

namespace bv::stripe {

/// Stripe as the payment processor of sagas. It has the threads that wait for Stripe's answers. Threads: any.
class provider {
 public:
  /// `time` and `later` must outlive it.
  provider(const config::values& chosen, const runtime::clock& time, sagas::timer& later);
  /// Waits for the requests that are under way, and begins no more.
  ~provider();

  /// Behind a breaker and a bulkhead, under the name that sagas call. Not to be called once the provider is gone.
  [[nodiscard]] std::shared_ptr<sagas::downstream> service();

 private:
  struct parts;
  class entrance;
  std::unique_ptr<parts> parts_;
};

/// Null unless `[stripe]` is enabled.
std::unique_ptr<provider> make_provider(const config::values& chosen, const runtime::clock& time, sagas::timer& later);

}  // namespace bv::stripe
