#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>

#include "base/time.hpp"
#include "runtime/log/event_log.hpp"
#include "storage/journal.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/program.hpp"

namespace bv::tools {

/// What takes time to find out.
struct background_readings {
  timestamp process_start;
  std::uint64_t open_files = 0;
  std::uint64_t disk_bytes = 0;                       ///< of the file system with the data folder
  std::uint64_t disk_free_bytes = 0;                  ///< for this process's user
  std::map<std::string, std::uint64_t> folder_bytes;  ///< by part of the data folder: log, derived, other
  std::optional<timestamp> oldest_event;              ///< of all that are still in the log
  std::map<std::string, timestamp> certificates_end;  ///< by what they are for
};

/// Finds the first event that is still there. Retention drops events from the log's beginning
/// and from its midst, so each look goes on where the last one found something. One thread.
class oldest_event {
 public:
  oldest_event(const storage::journal& journal, runtime::event_log& events) : journal_(journal), events_(events) {}
  /// Nothing if there is no event. Reads one batch of each shard, and more where some were dropped.
  std::optional<timestamp> find();

 private:
  /// A look reads no more of a shard. What it has not found by then, the next one does.
  static constexpr int pages_max = 16;
  static constexpr std::size_t page_bytes = std::size_t{256} << 10;

  struct beginning {
    storage::event_offset before;  ///< nothing is there up to here
    std::optional<timestamp> at;   ///< of the event behind it
  };
  void look(storage::shard_id shard, beginning& of);

  const storage::journal& journal_;
  runtime::event_log& events_;
  std::map<std::uint16_t, beginning> shards_;
};

/// How much room the files in `folder` take, by part. A file with several names counts once.
std::map<std::string, std::uint64_t> measure_folder(const std::string& folder);

/// The files of a node's certificates, by what they are for.
std::map<std::string, std::string> certificates_of(const node_config& config, const program& of);

/// Looks every 10 s, on a thread of its own, so that whoever reads metrics never waits for a disk. Threads: any.
class background_meter {
 public:
  static constexpr std::chrono::seconds between_looks{10};

  /// What `oldest` reads must outlive it.
  background_meter(std::string data_dir, std::map<std::string, std::string> certificates, oldest_event oldest);

  /// Nothing for a moment after the start.
  [[nodiscard]] std::optional<background_readings> read() const;

 private:
  void run(const std::stop_token& stop);
  background_readings look(background_readings seen);

  const timestamp process_start_;
  const std::string data_dir_;
  const std::map<std::string, std::string> certificates_;  ///< files, by what they are for; empty: none
  oldest_event oldest_;
  mutable std::mutex mutex_;
  std::condition_variable_any stopped_;
  std::optional<background_readings> seen_;
  std::jthread thread_;  ///< last: it uses all of them
};

}  // namespace bv::tools
