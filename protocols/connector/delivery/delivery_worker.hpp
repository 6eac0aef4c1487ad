#pragma once

#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "protocols/connector/delivery/lane.hpp"

namespace bv::connector {

struct worker_options {
  sink_limits limits = {};
  /// With so many dead letters, only these are sent.
  std::size_t dead_letters_max = SIZE_MAX;
  /// Whether stored cursors carry the restore epoch.
  bool tracks_epoch = false;
  /// The first failure since the last delivery, and the last one, if an earlier worker has stored them.
  timestamp failing_since = {}, last_failure_at = {};
  std::uint64_t seed = 0;
};

/// Delivers the events of one receiver, from a stored state on. It decides what to send and what to report, and is told
/// the outcomes of both. It has no socket, thread or clock. Connectors and webhooks use it.
class delivery_worker {
 public:
  /// Errors: as live_position().
  static result<std::unique_ptr<delivery_worker>> make(event_source source, const model::state& state,
                                                       const worker_options& options);

  /// A later state. False if it has invalidated this worker's plans: a new worker must replace it.
  [[nodiscard]] bool follow(const model::state& state);

  /// Reads ahead in the log.
  void read(timestamp now);
  /// Appends the messages to send now, so that at most `in_flight_max` are in flight. Each stays valid until it is given
  /// to one of the next three functions, or until rewind().
  void take(timestamp now, std::size_t in_flight_max, std::vector<const message*>& batch);
  void delivered(const message& sent);
  /// It is retried, after `delay_min` or later. True if that was the last attempt: it is a dead letter.
  bool failed(const message& sent, std::string_view reason, timestamp now, duration delay_min = {});
  /// It becomes a dead letter. If there are too many, it stays undelivered.
  void rejected(const message& sent, std::string_view reason, timestamp now);
  /// A message that was taken will not be sent. It stays undelivered, for the next worker.
  void withdraw(const message& taken) { release(taken); }
  /// No message in flight will get an outcome. They are read and sent again.
  void rewind();
  /// New events continue at this cursor, which can be earlier or later. A running replay takes over the events that
  /// this skips. No message may be in flight. Errors: as replay_range().
  [[nodiscard]] result<void> seek(const runtime::log_cursor& cursor, const model::state& state);
  /// Every new event up to here has been taken. It has no epoch.
  [[nodiscard]] runtime::log_cursor sent_cursor() const { return live_->sent_cursor(); }

  /// One report at a time, and at most one a second unless it is `urgent`.
  std::optional<model::report> report_due(timestamp now, bool urgent = false);
  /// Unless it is known to be `accepted`, the same report is due again.
  void reported(bool accepted);
  /// The caller has something of its own to add to a report.
  void request_report() { changed_ = true; }

  /// When a report is due although nothing else happens.
  [[nodiscard]] std::optional<timestamp> reports_at(timestamp now) const;
  /// When a message may be due although no outcome has arrived and the log has not grown.
  [[nodiscard]] std::optional<timestamp> sends_at(timestamp now) const;
  /// What has kept it from reading since the last call.
  std::optional<error> take_trouble() { return std::exchange(findings_.trouble, {}); }

  [[nodiscard]] std::size_t in_flight() const { return in_flight_; }
  [[nodiscard]] std::size_t unreported_dead_letters() const { return unreported_.dead_letters.size(); }
  [[nodiscard]] bool has_too_many_dead_letters() const { return dead_letters_.size() >= options_.dead_letters_max; }
  /// Nothing is in flight, and everything is reported.
  [[nodiscard]] bool rests() const { return in_flight_ == 0 && !submitted_ && !has_news(); }
  [[nodiscard]] const event_source& source() const { return source_; }
  /// The number of events in the log after its cursor, selected or not.
  [[nodiscard]] std::uint64_t behind() const;

 private:
  delivery_worker(event_source source, const model::state& state, const worker_options& options);

  [[nodiscard]] result<void> open_lanes(const model::state& state);
  [[nodiscard]] bool may_send(bool replayed) const;
  [[nodiscard]] bool has_news() const;
  /// Before the first read, seek() can still extend a replay that is empty.
  [[nodiscard]] bool replay_has_ended() const { return has_read_ && replay_ && replay_->has_ended(); }
  lane_message& release(const message& sent);
  lane& lane_of(const lane_message& sent) { return sent.replayed ? *replay_ : *live_; }
  void add_dead_letter(model::dead_letter letter);

  const event_source source_;
  const worker_options options_;
  runtime::random_source random_;
  read_findings findings_;
  std::optional<lane> live_, replay_;
  bool replays_dead_letters_ = false, has_read_ = false;
  std::set<std::string, std::less<>> dead_letters_;  ///< the IDs, including those that are not stored yet
  std::size_t in_flight_ = 0, in_flight_bytes_ = 0;
  timestamp failing_since_, last_failure_at_, probed_at_;

  model::report unreported_;  ///< without the progress of the lanes
  bool changed_;
  std::uint64_t round_, reported_total_ = 0;  ///< the second is total_of() the reported live cursor
  std::optional<model::report> submitted_;
  bool awaits_receipt_ = false;
  timestamp reported_at_;
};

/// At most `size_bytes_max` of a text that another program wrote, as valid UTF-8.
std::string shortened(std::string_view text, std::size_t size_bytes_max);

}  // namespace bv::connector
