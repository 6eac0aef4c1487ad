#pragma once

#include <memory>
#include <vector>

#include "base/config/values.hpp"
#include "protocols/edge/personal/personal_keys.hpp"
#include "runtime/note.hpp"
#include "sagas/engine/resilience/downstream.hpp"

namespace bv::services {

/// The services in `[services]`, as sagas call them. Each has one thread for all its requests. Threads: any.
class http_services {
 public:
  /// `time` and `later` must outlive it. `notes` gets the failures that an operator must correct.
  http_services(const config::values& config, const runtime::clock& time, sagas::timer& later,
                const runtime::note_handler& notes);
  /// Cancels the requests in flight. Later calls fail.
  ~http_services();

  /// Each behind its rate limit, circuit breaker and bulkhead.
  [[nodiscard]] const std::vector<std::shared_ptr<sagas::downstream>>& all() const { return downstreams_; }

  /// Until this is called, requests with personal fields wait. `keys` is null if the node encrypts none. Threads: any.
  void use_personal_keys(std::shared_ptr<edge::personal_keys> keys);

 private:
  struct transport;
  class adapter;

  std::shared_ptr<transport> transport_;
  std::vector<std::shared_ptr<sagas::downstream>> downstreams_;
};

}  // namespace bv::services
