#pragma once

#include <functional>
#include <string>
#include <vector>

#include "protocols/edge/door/door.hpp"
#include "protocols/edge/sagas/run_summary.hpp"

namespace bv::edge {

/// A caller who has asked for a run. Each read decides anew whether they may see it.
struct run_reader {
  caller who;
  entity_key run;
  std::vector<std::string> principals;  ///< the caller's, then their earlier guest principals
};

/// What a read waits for. When the time is over, it responds with what there is.
struct run_wait {
  duration at_most{};
  bool for_start = true;  ///< until the run exists and the caller may read it
  bool for_end = false;   ///< until it has ended or is parked
  /// Until this is false of the summary. Null: any summary will do.
  std::function<bool(const run_summary&)> is_known = {};
};

/// Runs of sagas for their users, who cannot read a run's state or events. A wait holds a place of the caller's share in
/// the run's shard, where it sleeps until the run changes.
///
/// Threads and handlers: as guard's. The door must outlive it, and the responses that it owes.
class run_access {
 public:
  explicit run_access(door& gateway) : gateway_(&gateway) {}

  /// Counts one read. Errors: those of guard, none of which depends on the run.
  void admit(const caller& who, const entity_key& run, door::handler<run_reader> answer) const;
  /// Error `saga_unknown`, also for a run that the caller may not read.
  void read(const run_reader& reader, run_wait wait, door::handler<run_summary> answer) const;
  /// As door::listen(), from now on. The listener must discard the events, and read() the run instead.
  [[nodiscard]] result<void> watch(const run_reader& reader, const hub::listener_maker& make) const;

  /// The workflow's response, as JSON, to the caller's own request (request_ids.hpp), which was accepted with
  /// `receipt`. Errors: the workflow's rejection; `saga_no_response`, `saga_response_timeout`.
  void await_response(const caller& who, const entity_key& run, std::string_view command_id,
                      const runtime::receipt& receipt, duration at_most, door::handler<std::string> answer) const;

 private:
  /// Looks for the response among the events after `version`, because the state has only the most recent ones.
  void find_stored_response(const caller& who, const entity_key& run, const std::string& request, std::uint64_t version,
                            door::handler<std::string> answer, std::function<void()> if_absent) const;

  door* gateway_;
};

}  // namespace bv::edge
