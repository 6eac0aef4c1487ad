#pragma once

#include <map>
#include <mutex>

#include "protocols/connector/entity/connector_task.hpp"
#include "protocols/edge/metrics.hpp"
#include "protocols/webhook/desk.hpp"
#include "protocols/webhook/roster.hpp"

namespace bv::webhook {

/// The figures of the office's latest turn. Threads: any.
class delivery_metrics {
 public:
  struct figures {
    tally counted;
    std::map<endpoint::webhook_status, double> endpoints;
    std::uint64_t retrying = 0, behind_max = 0;
  };

  void update(figures latest);
  void measure(edge::metrics& page) const;

 private:
  mutable std::mutex mutex_;
  figures figures_;
};

/// What it refers to must outlive the office.
struct office_host {
  connector::event_store store;
  runtime::gateway& entities;          ///< opens secrets
  const runtime::query_handler& list;  ///< the query ListWebhooks
  maker_check check_maker;
  const edge::environment& environment;
  delivery_metrics& metrics;
  runtime::tracer& tracer;
};

/// A node's deliveries, with a desk for each endpoint whose shard it leads. All endpoints share one task, because
/// users can create any number of them and no turn waits for a receiver. Its control events are roster::interest().
class office final : public connector::connector_task {
 public:
  office(const office_host& host, std::function<void()> wake);
  ~office() override { answers_->close(); }

  std::optional<timestamp> turn(timestamp now) override;
  [[nodiscard]] std::span<const runtime::event_interest> sent_events() const override { return interests_; }
  void wind_up() override { ending_ = true; }
  [[nodiscard]] bool rests() const override;

 private:
  void staff_desks(timestamp now);
  void collect_interests();
  [[nodiscard]] delivery_metrics::figures count() const;

  const std::shared_ptr<connector::inbox> answers_;
  http_client::guarded_client client_;
  workplace place_;
  roster roster_;
  delivery_metrics& metrics_;
  struct known_endpoint {
    entity_key key;
    std::shared_ptr<desk> here = {};  ///< null: another node leads it
  };
  std::map<std::string, known_endpoint> endpoints_;
  std::vector<runtime::event_interest> interests_;
  bool ending_ = false;
};

}  // namespace bv::webhook
