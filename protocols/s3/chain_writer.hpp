#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "protocols/s3/archive.hpp"
#include "storage/archive/capture.hpp"

namespace bv::s3 {

/// How many of the newest backups are examined for one of this log.
inline constexpr std::size_t chain_candidates_max = 32;

struct increment {
  std::string name;  ///< of the backup that it continues
  storage::chain_head head;
  std::vector<storage::shard_position> ends;
  std::uint64_t base_size_bytes = 0;
  std::uint64_t written_bytes = 0;
};

/// Continues the newest backup of a node's log with segments. The archive is the only stored state, so any node of a
/// cluster can take over, and a killed upload leaves at most unused files. Blocks. One thread at a time.
class chain_writer {
 public:
  explicit chain_writer(storage::log_source source) : source_(std::move(source)) {}

  /// Archives everything that was acknowledged before the call.
  /// Errors: `backup_chain_ended` if that takes a new base; those of the source and of the archive.
  result<increment> append(archive& backups, const storage::backup_task& task);
  /// Makes the next append() search the archive again.
  void forget() { chain_.reset(); }

  /// The backup that it continues; empty if none.
  [[nodiscard]] std::string name() const { return chain_ ? chain_->name : ""; }
  /// A backup of another log that the last search found to be newer than this log's; empty if none.
  [[nodiscard]] const std::string& foreign_name() const { return foreign_name_; }

 private:
  struct open_chain {
    std::string name;
    std::uint64_t epoch = 0, base_size_bytes = 0;
    storage::chain_end end;
  };

  result<open_chain> find(archive& backups, const std::stop_token& stop);
  result<std::uint64_t> write(archive& backups, const storage::archive_cut& cut, const storage::backup_task& task);

  const storage::log_source source_;
  std::optional<open_chain> chain_;
  std::string foreign_name_;
};

}  // namespace bv::s3
