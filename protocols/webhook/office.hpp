#pragma once

#include <future>
#include <map>
#include <mutex>

#include "actors/runtime/log/log_thread.hpp"
#include "protocols/edge/metrics.hpp"
#include "protocols/webhook/desk.hpp"
#include "protocols/webhook/roster.hpp"

namespace bv::webhook {

/// A node's sending: a desk for each endpoint whose shard it leads, all on one thread, which waits for no receiver and sleeps
/// until the log has something for one of them. Threads: any.
class office {
 public:
  /// Begins at once. `entities` opens secrets; `list` is the query ListWebhooks. What is referred to outlives it.
  office(connector::event_store from, runtime::gateway& entities, const runtime::query_handler& list,
         maker_check check_maker, const edge::environment& around);
  ~office() { stop(); }

  void measure(edge::metrics& page) const;
  /// Sends nothing more, and gives what is under way a moment to be answered and reported: so it is not sent again.
  void wind_up();
  /// Ends its work. Idempotent.
  void stop();

 private:
  struct figures {
    tally counted;
    std::map<endpoint::webhook_status, double> endpoints;
    std::uint64_t retrying = 0, behind_max = 0;
  };

  std::optional<duration> turn();
  void staff_desks(timestamp now);
  void listen_for_desks();
  [[nodiscard]] figures count() const;

  const std::shared_ptr<connector::inbox> answers_;
  http_client::guarded_client client_;
  workplace place_;
  roster roster_;
  struct known_endpoint {
    entity_key key;
    std::shared_ptr<desk> here = {};  ///< null: another node leads it
  };
  std::map<std::string, known_endpoint> endpoints_;

  std::atomic<bool> winds_up_{false};
  std::optional<std::promise<void>> wound_up_{std::in_place};
  std::future<void> end_ = wound_up_->get_future();

  mutable std::mutex guard_;  ///< of these two
  runtime::event_kinds wakes_for_;
  figures figures_;
  runtime::log_thread thread_;
};

}  // namespace bv::webhook
