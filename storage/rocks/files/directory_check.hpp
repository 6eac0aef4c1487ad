#pragma once

#include <cstdint>
#include <string>

#include "storage/rocks/files/inventory.hpp"
#include "storage/store.hpp"

namespace bv::storage {

/// An empty file in `log/`. It moves with the log, and is not part of a backup.
enum class log_mark : std::uint8_t {
  tracked,    ///< an inventory was written for this log
  member,     ///< directory_facts::log_is_replicated
  passive,    ///< directory_facts::log_is_passive
  salvaging,  ///< accept_loss() has begun and not finished
};

/// Durably. The caller holds the directory's lock. Errors: `disk_full`, `data_dir_unusable`.
result<void> mark_log(const std::string& data_dir, log_mark mark, bool is_set, disk* seam = nullptr);
/// Durably, before `log/` is moved away on purpose. Errors as above.
result<void> remove_inventory(const std::string& data_dir);

struct directory_survey {
  directory_facts facts;
  inventory required;  ///< empty if there is no current inventory of this log
};

/// Changes nothing, and works while a node is running. Errors: `data_dir_unusable`; those of check_folder_key().
result<directory_survey> survey_directory(const store_options& options);

/// survey_directory() and check_opening(), as open_rocks_store() does before it writes. Without `options.opener`, a store
/// that catches up counts as a single node, and any other is checked only for missing files.
result<directory_survey> check_directory(const store_options& options);

/// Error `data_dir_is_backup`. The functions above call it too, but taking the lock would already change a backup.
result<void> check_not_backup(const std::string& folder);

}  // namespace bv::storage
