#pragma once

#include "runtime/note.hpp"
#include "storage/store.hpp"
#include "tools/server/node/config/config.hpp"

namespace bv::tools {

/// Why a start would reject the data directory or `[access] key_file`: the shard count, the encryption, the cluster
/// identity, the region or lost files. It changes no file, and works while a node is running.
result<void> check_data_folder(const node_config& config, const storage::store_options& on_disk,
                               const runtime::note_handler& warn);

/// Whether a stored log is known to lack a shard of its partial cluster.
bool lacks_shards(const storage::store_options& on_disk);

}  // namespace bv::tools
