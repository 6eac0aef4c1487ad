#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "base/schema/sagas/saga.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::sagas {

/// Where a run stood at some point of its history.
struct step_position {
  std::uint32_t step = 0;
  std::uint32_t attempt = 1;
  timestamp since;  ///< when the attempt began, or is due
};

/// The events of a run up to some version. Older ones are read from the log when they are needed.
class event_window {
 public:
  struct stored_event {
    run::event event;
    timestamp at;
    std::string principal;
  };

  /// Events that a search for an earlier event looks at.
  static constexpr std::uint64_t search_events_max = 1000;

  event_window(runtime::event_log& log, entity_key saga, std::uint64_t newest_version)
      : log_(log), saga_(std::move(saga)), newest_version_(newest_version) {}

  /// Null for version 0, and for an event that retention has deleted. Pointers stay valid as long as the window.
  result<const stored_event*> at(std::uint64_t version);

  /// The attempt that was open before the event with that version. Nothing between two steps of a workflow, and if the
  /// search reaches its limit.
  result<std::optional<step_position>> position_before(std::uint64_t version);

  /// The event that planned a workflow's step before that version. Null if the search reaches its limit.
  result<const run::step_planned*> plan_before(std::uint64_t version, std::uint32_t step);

  /// The compensations that a workflow's step had before that version. Null if the search reaches its limit.
  result<const std::vector<run::stored_call>*> compensations_before(std::uint64_t version, std::uint32_t step);

 private:
  result<void> read_older();

  runtime::event_log& log_;
  const entity_key saga_;
  const std::uint64_t newest_version_;
  std::deque<stored_event> events_;  ///< newest first
  std::uint64_t read_count_ = 128;   ///< 0 once retention's limit is reached
};

}  // namespace bv::sagas
