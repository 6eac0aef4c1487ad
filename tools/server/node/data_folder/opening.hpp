#pragma once

#include "runtime/note.hpp"
#include "storage/store.hpp"
#include "tools/server/node/config/config.hpp"

namespace bv::tools {

storage::member_description configured_member(const node_config& config);

/// The cluster may have moved, or the config may be that of another cluster with the same CA.
void warn_of_unknown_addresses(const storage::store_options& options, const runtime::note_handler& warn);

/// The options with which this config opens its data directory, if it may. Call it before anything is written there.
/// Errors: `identity_corrupt`, `key_file_unusable`, and those of check_drill_folder() and storage::check_directory().
result<storage::store_options> checked_store_options(const node_config& config);

}  // namespace bv::tools
