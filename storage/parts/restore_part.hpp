#pragma once

#include <cstdint>
#include <string>

#include "storage/backup/restore.hpp"
#include "storage/holdings/restored_part.hpp"

namespace bv::storage {

/// As restore(), but only the shards of part `number` of `count` (restored_part::has()) go into the data directory.
/// The whole backup is read and verified, because the restore point depends on all shards. With an extension, it is
/// also copied to `options.work_folder`. More errors: `bad_arguments` unless 1 <= `number` <= `count`.
result<restore_plan> restore_part(const std::string& backup, const std::string& data_dir, std::uint16_t number,
                                  std::uint16_t count, const restore_options& options);

}  // namespace bv::storage
