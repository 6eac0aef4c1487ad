#pragma once

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/connector/delivery/inbox.hpp"
#include "runtime/log/event_log.hpp"
#include "runtime/query.hpp"

namespace bv::webhook {

/// Tells which endpoints are to be looked at: at first all that the read model has, then those of which the log says that
/// somebody has changed them. So a start does not read the log. On the thread that works `answers` off.
class roster {
 public:
  /// `list`: the query ListWebhooks. All outlive it.
  roster(runtime::gateway& entities, runtime::event_log& log, const runtime::query_handler& list,
         connector::inbox& answers);

  /// Since it was last asked. May touch the disk.
  std::vector<entity_key> touched(timestamp now);
  /// Whether touched() has read, since this was last called, an event by which a maker may have lost permissions.
  bool take_rights_changed() { return std::exchange(rights_changed_, false); }
  /// When it wants to be asked although the log has not grown.
  [[nodiscard]] std::optional<timestamp> wakes_at() const { return wakes_at_; }

  /// The events of endpoints that it follows.
  static runtime::event_interest interest();
  /// The events that take_rights_changed() reports.
  static std::vector<runtime::event_interest> rights_interests();

 private:
  void ask_for_all();
  result<void> list_all();

  runtime::gateway& entities_;
  runtime::event_log& log_;
  const runtime::query_handler& list_;
  connector::inbox& answers_;
  std::vector<runtime::event_interest> followed_;  ///< first those of the endpoints
  std::optional<runtime::log_cursor> at_;          ///< nothing: all are still to be asked for
  std::optional<timestamp> wakes_at_;
  std::vector<entity_key> found_;
  bool has_failed_ = false, rights_changed_ = false;
};

}  // namespace bv::webhook
