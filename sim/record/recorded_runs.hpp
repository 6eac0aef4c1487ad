// What a run and the runs that it called have done, read from the journal.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sagas/engine/definition.hpp"
#include "sim/record/store_source.hpp"

namespace bv::sim {

/// One attempt of one call.
struct recorded_call {
  std::shared_ptr<const sagas::call> request;
  hash128_value command_id;  ///< in production
  std::string replay_id;     ///< the call's ID in the simulator, where iterations count from the recording's start
  timestamp began, ended;
  std::optional<sagas::run::outcome> outcome = {};  ///< nothing: the attempt was interrupted
  timestamp retry_at = {};                          ///< 0 if it was the last attempt
};

struct recorded_run {
  struct step_event {
    sagas::run::event event;
    timestamp at;
    hash128_value command_id;
  };

  std::string id;
  bytes input;                      ///< of the first recorded iteration
  std::uint32_t first_version = 0;  ///< of the definition, in that iteration
  std::uint64_t first_iteration = 0;
  std::vector<step_event> events;  ///< the first is `started`, unless earlier iterations are omitted
  sagas::run::state last;

  [[nodiscard]] bool unfinished() const;
};

struct recorded_runs {
  std::vector<recorded_run> runs;    ///< the first is the requested one
  std::vector<recorded_call> calls;  ///< of all runs, by the time at which they ended
  std::set<hash128_value> own_ids;   ///< of the commands that these runs may have sent
  timestamp began, ended;
  std::vector<std::string> notes;

  /// Whether a value may differ in a replay: it contains a time, a callback URL or encrypted personal data.
  [[nodiscard]] bool is_volatile(std::string_view text) const;
};

/// "POST /path"; empty if it is not an HTTP call.
std::string http_label_of(const sagas::call& request);

/// A run with more events is recorded from one of its last iterations on.
inline constexpr std::uint64_t run_events_max = 5000;

/// Errors: `saga_unknown`, `saga_not_recordable`, and those of the source.
result<recorded_runs> read_runs(journal_source& source, const std::string& saga_id, const sagas::definitions& known);

}  // namespace bv::sim
