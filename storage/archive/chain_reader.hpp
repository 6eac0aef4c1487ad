#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/archive/chain.hpp"
#include "storage/backup/restore.hpp"

namespace bv::storage {

/// The segments in a backup's directory, as a restore applies them. One thread at a time.
class chain_reader final : public backup_extension {
 public:
  /// Selects the segments that a restore to `until` needs. Null if the backup alone is enough.
  /// Errors: those of read_manifest(), of chain_until(), and of decoding a segment.
  static result<std::shared_ptr<chain_reader>> open(const std::string& backup, std::optional<timestamp> until,
                                                    std::shared_ptr<const file_cipher> cipher);

  [[nodiscard]] const backup_manifest& base() const override { return base_; }
  [[nodiscard]] const backup_manifest& extended() const override { return extended_; }
  result<void> apply(const std::string& copy, const backup_task& task, const batch_watcher& see) override;
  result<std::vector<stored_cursor>> confirmed_cursors(log_db& log, const std::vector<restored_shard>& ends) override;

  /// Whether a segment replaces the base's files beside the log.
  [[nodiscard]] bool has_files_beside() const { return beside_.has_value(); }
  /// Replaces the base's files in `folder` with those.
  [[nodiscard]] result<void> write_files_beside(const std::string& folder) const;

 private:
  using cursor_map = std::map<std::pair<std::string, shard_id>, event_offset>;
  struct decoded_segment {
    segment_header header;
    segment_body body;
  };
  struct applied_cut {
    std::size_t segment = 0;  ///< its place in the chain
    timestamp since;
    std::vector<log_index> last;
    bool has_all_cursors = false;
  };

  chain_reader(std::string folder, backup_manifest base, segment_chain chain,
               std::shared_ptr<const file_cipher> cipher);
  result<void> extend_manifest();
  [[nodiscard]] result<decoded_segment> read(std::size_t place) const;
  result<void> apply_segments(log_db* log, const backup_task& task, const batch_watcher& see);
  result<void> apply_cursors(log_db& log) const;
  /// After the first `count` cuts.
  [[nodiscard]] result<cursor_map> cursors_after(std::size_t count) const;

  const std::string folder_;
  const backup_manifest base_;
  const segment_chain chain_;
  const std::shared_ptr<const file_cipher> cipher_;
  backup_manifest extended_;
  std::optional<std::vector<small_file>> beside_;
  std::vector<applied_cut> cuts_;
};

}  // namespace bv::storage
