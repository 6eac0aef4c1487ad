// Lets a data directory go back to earlier contracts as long as the log holds nothing that needs the newer ones.
//
//   start with extended contracts   `contracts.previous` keeps the old ones and the end of each shard's log
//   stop, or start after a crash    if the old ones describe every record since then, they become `contracts` again
//
// So between runs `contracts` is what the stored data needs, which is all that any release checks. Snapshots may still
// have the newer layout. `contracts.unused` describes them until the next start.
//
// If the old ones do not come back, their file becomes `contracts.earlier.N`. Backups include these files, so the first
// start after a restore goes back through all contract changes that the restored log does not need.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/schema/contract.hpp"
#include "storage/backup/back_up.hpp"
#include "storage/store.hpp"

namespace bv::tools {

/// A run that writes more than this to the log keeps its contracts. It bounds the reading that a stop has to do.
inline constexpr std::uint64_t rollback_log_bytes_max = std::uint64_t{128} << 20;

/// keep_contracts(), with the way back. If the snapshots do not fit the contracts `now`, it reopens `store` with
/// `options` and rebuilds them. Errors: those of keep_contracts() and of opening a store.
result<void> adopt_contracts(const std::vector<const schema::aggregate_contract*>& now, bool has_log,
                             storage::store_options options, storage::store& store);

/// True from a start with extended contracts until settle_contracts().
bool has_unsettled_contracts(const std::string& data_dir);

/// Decides whether the previous contracts come back. Nothing may be appending to `log`. Errors: those of writing a file.
result<void> settle_contracts(const std::string& data_dir, storage::journal& log, std::uint16_t shards);

/// The contract files that belong in a backup, named so that a restored directory has unsettled contracts.
std::vector<storage::small_file> contract_files_for_backup(const std::string& data_dir);

}  // namespace bv::tools
