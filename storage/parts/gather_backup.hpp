#pragma once

#include <functional>
#include <memory>
#include <string>

#include "storage/backup/back_up.hpp"
#include "storage/parts/shard_reader.hpp"

namespace bv::storage {

struct gather_options {
  std::shared_ptr<const file_cipher> cipher;  ///< null: the backup is not encrypted
  /// Moves `created_at`, `through` and `cut` to a later cut. May be empty.
  std::function<result<void>(backup_options&)> advance = {};
  /// If set, it gets each file of batches once that is complete, and the file is then deleted. The folder so needs room
  /// for about two such files, and the backup is complete only together with what this function has stored.
  backup_file_sink export_file = {};
};

/// Makes the same kind of backup as back_up(), from the batches and cursors of shards that may be on other nodes.
/// `options.through` is required. If retention overtakes the copy, the backup continues to a later cut.
///
/// Blocks. Errors: those of back_up(), of `source`, and of the functions in `gather`.
result<backup_manifest> gather_backup(shard_reader& source, const std::string& folder, backup_options options,
                                      const gather_options& gather);

}  // namespace bv::storage
