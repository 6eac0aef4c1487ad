#pragma once

#include <atomic>
#include <mutex>

#include "protocols/connector/entity/entity_link.hpp"
#include "protocols/connector/entity/position_channel.hpp"
#include "protocols/connector/registry.hpp"

namespace bv::connector {

/// What a consumer and its incoming_status share. The consumer may use it after the status is gone.
class incoming_channel final : public incoming_control {
 public:
  [[nodiscard]] bool paused() const override { return paused_; }
  void update(const incoming_totals& totals, const std::optional<error>& problem) override;
  position_channel& positions() override { return positions_; }

 private:
  friend class incoming_status;

  std::atomic<bool> paused_{true};
  position_channel positions_;
  std::mutex mutex_;  ///< of the following
  std::function<void()> wake_;
  incoming_totals totals_;
  std::optional<error> problem_;
  bool count_due_ = false;  ///< the status knows that the totals have grown, so it need not be woken for that
};

/// Tells a node's consumer whether its connector is paused, and stores the consumer's positions, counters and
/// problem. A count whose response is lost is sent again, and a crash loses the latest counts, so the stored counters
/// are approximate.
class incoming_status final : public connector_task {
 public:
  incoming_status(const connector_host& host, incoming_declaration declared, std::shared_ptr<incoming_channel> channel,
                  const std::function<void()>& wake);
  ~incoming_status() override;

  std::optional<timestamp> turn(timestamp now) override;
  [[nodiscard]] connector_figures figures() const override;
  void wind_up() override { ending_ = true; }
  [[nodiscard]] bool rests() const override { return totals_ == counted_; }

 private:
  void wake_consumer() const;
  /// These two return when they need another turn.
  std::optional<timestamp> check_feature_level(timestamp now);
  std::optional<timestamp> send_count(timestamp now);
  /// Returns when the next warning is due, if one is waiting.
  std::optional<timestamp> warn_of_dead_letters(timestamp now);

  const connector_host& host_;
  const incoming_declaration declared_;
  const std::shared_ptr<incoming_channel> channel_;
  entity_link link_;
  incoming_totals totals_, counted_;  ///< the second are stored
  timestamp counted_at_;
  std::uint64_t logged_dead_letters_ = 0, losses_ = 0;
  timestamp next_warning_at_;
  duration warning_delay_{};
  bool ending_ = false;
};

}  // namespace bv::connector
