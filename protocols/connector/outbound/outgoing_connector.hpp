#pragma once

#include <memory>
#include <vector>

#include "protocols/connector/delivery/delivery_worker.hpp"
#include "protocols/connector/entity/entity_link.hpp"
#include "protocols/connector/outbound/producer_spans.hpp"
#include "protocols/connector/registry.hpp"

namespace bv::connector {

/// With so many, a connector sends nothing but replays of them. So none is ever dropped, and a report stays below the
/// size limit of a command.
inline constexpr std::size_t dead_letters_max = 1000;

/// Resolves the event filter. Error `unknown_event` if an entry matches no event that may leave.
result<model::declaration> declaration_of(const outgoing_declaration& declared, const edge::contract_book& contracts);

/// One outgoing connector on one node. While the node leads the shard of its entity, it runs a delivery worker and a sink.
class outgoing_connector final : public connector_task {
 public:
  /// `resolved` is declaration_of(declared). `host` must outlive it.
  outgoing_connector(const connector_host& host, outgoing_declaration declared, model::declaration resolved,
                     std::uint64_t seed, std::function<void()> wake);

  std::optional<timestamp> turn(timestamp now) override;
  [[nodiscard]] std::span<const runtime::event_interest> sent_events() const override;
  [[nodiscard]] connector_figures figures() const override;
  void wind_up() override { ending_ = true; }
  [[nodiscard]] bool rests() const override { return !worker_ || worker_->rests(); }

 private:
  void adopt(const model::state& state, timestamp now);
  void warn_of_excluded_dead_letters(const model::state& state) const;
  void warn_of_changed_start(const model::state& state) const;
  void stop_worker();
  void drive_sink(timestamp now);
  void open_sink(timestamp now);
  void poll_sink(timestamp now);
  void resume_sink(timestamp now);
  void send_batch(timestamp now);
  void fail_sink(error why, timestamp now);
  void close_sink();
  void note_trouble(error why, timestamp now);
  void report(timestamp now);
  /// Tells the link about the current problem, and returns when that can change by itself.
  std::optional<timestamp> check_health(timestamp now);
  [[nodiscard]] bool should_send() const { return worker_ && !paused_ && !ending_; }
  [[nodiscard]] bool is_ready() const { return sink_ && sink_state_ == sink_state::ready; }
  /// When a sink that makes no progress becomes a problem; nothing if it owes none.
  [[nodiscard]] std::optional<timestamp> stalls_at() const;

  const connector_host& host_;
  const outgoing_declaration declared_;
  const std::function<void()> wake_;
  runtime::random_source random_;
  entity_link link_;
  bool paused_ = false, ending_ = false;
  connector_figures figures_;

  std::unique_ptr<delivery_worker> worker_;
  std::uint64_t worker_generation_ = 0;  ///< a response to an earlier worker's report is ignored
  bool starts_at_oldest_ = false;  ///< the worker was asked for whatever is retained, so dropped events are no loss
  std::optional<error> trouble_;   ///< with reading the log
  timestamp trouble_until_;

  producer_spans spans_{host_.tracer, declared_.messaging_system, declared_.destination};
  std::unique_ptr<sink> sink_;  ///< after the worker and the spans, whose messages it may use until it is destroyed
  sink_state sink_state_ = sink_state::connecting;
  /// Of a database: what it has reported, until delivery has resumed; and then what it was last told to commit.
  std::optional<sink_position> stored_, position_;
  std::optional<error> sink_problem_;
  timestamp reconnect_at_, progress_at_, recovering_since_;
  duration backoff_{};
  std::size_t window_ = declared_.limits.window_messages;  ///< 1 after a failure; it grows by one with each outcome
  std::vector<const message*> batch_;
  std::vector<outcome> outcomes_;
};

}  // namespace bv::connector
