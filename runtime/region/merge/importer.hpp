#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>

#include "runtime/clock.hpp"
#include "runtime/note.hpp"
#include "runtime/random.hpp"
#include "runtime/region/merge/executor.hpp"
#include "runtime/region/merge/import_record.hpp"
#include "runtime/region/merge/import_search.hpp"

namespace bv::runtime::region {

/// Imports a sequence of records into the primary. A window of them is in flight at once, and command chains keep each
/// entity's order. After a failure it waits for all responses, pauses, and sends the unfinished records again.
///
/// The primary recognizes a repeated import by its command ID, but not forever. An old record is therefore preceded by an
/// import without events. The response has the entity's version, up to which the log is then searched for the record.
/// Threads: the executor's.
class importer {
 public:
  static constexpr std::size_t window_records_max = 256;
  static constexpr std::size_t window_bytes_max = std::size_t{1} << 20;
  static constexpr duration retry_delay = std::chrono::milliseconds{250};
  static constexpr duration import_timeout = std::chrono::seconds{5};
  /// From this age on, a record is searched for. An entity remembers 10,000 command IDs.
  static constexpr duration search_age = std::chrono::seconds{10};

  struct numbered_record {
    std::uint64_t position = 0;  ///< ascending, and greater than 0
    import_record record;
  };

  struct environment {
    gateway& primary;
    event_log& events;  ///< of this node's copy of the primary's log, as is `journal`
    storage::journal& journal;
    const clock& time;
    merge_executor executor;
    note_handler notes;
    shard_calls* calls = nullptr;  ///< set if the node may lack shards
  };

  struct source {
    import_source kind = import_source::outbox;
    /// The first record after a position, if there is one yet.
    std::function<std::optional<numbered_record>(std::uint64_t after)> next;
    /// All records up to this position are finished.
    std::function<void(std::uint64_t through)> on_imported;
    /// Takes over a record that the primary has rejected, which is then finished. After false, it is sent again.
    std::function<bool(const numbered_record&)> set_aside;
    /// The position up to which another node has finished. Such records are not sent again.
    std::function<std::uint64_t()> imported_elsewhere = [] { return std::uint64_t{0}; };
  };

  importer(environment env, source records, std::uint64_t seed)
      : env_(std::move(env)), source_(std::move(records)), search_(env_.events, env_.journal), random_(seed) {}

  /// Sends what the window has room for. Call it when there may be new records.
  void send();

 private:
  struct slot : numbered_record {
    command_request request;
    std::optional<std::uint64_t> searched = {};  ///< for import_search
    bool finished = false;
  };

  slot& slot_at(std::uint64_t position);
  void begin(slot& entry);
  void on_version(std::uint64_t position, const result<receipt>& response);
  void on_searched(std::uint64_t position, const receipt& version, const result<bool>& imported);
  void send(slot& entry);
  void on_response(std::uint64_t position, const result<receipt>& response);
  bool on_failure(const slot& entry, const error& why);
  void advance();
  void retry();

  const environment env_;
  const source source_;
  import_search search_;
  random_source random_;
  std::deque<slot> window_;
  std::size_t window_bytes_ = 0, in_flight_ = 0;
  std::uint64_t taken_ = 0;  ///< the position of the last record that entered the window
  bool paused_ = false;
  std::string reported_;  ///< identifies the last failure in the log, so that retries do not repeat it
};

}  // namespace bv::runtime::region
