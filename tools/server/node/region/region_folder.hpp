#pragma once

#include <memory>
#include <string>

#include "runtime/region/control/site_folder.hpp"

namespace bv::tools {

/// Opens `region/` in the data directory of the main store, and locks it for as long as the result lives. With
/// `main_store.cipher`, all its files are encrypted, and the name of an export ends in `.encrypted`.
/// Errors: `data_dir_locked`, `data_dir_unusable`, and those of storage::check_at_rest().
result<std::unique_ptr<runtime::region::site_folder>> open_region_folder(const storage::store_options& main_store);

/// Takes no lock and creates nothing. Only for reading the cells.
std::unique_ptr<runtime::region::site_folder> view_region_folder(const storage::store_options& main_store);

/// Whether a node has ever run on this directory with `[region]`.
bool has_region_folder(const std::string& data_dir);

/// Error `journal_corrupt` if a follower's own store, which has its votes and its outbox, has lost files.
result<void> check_local_store(const storage::store_options& main_store);

}  // namespace bv::tools
