#pragma once

#include <functional>
#include <span>

#include "storage/batch.hpp"
#include "storage/store.hpp"

namespace bv::storage {

using record_visitor =
    std::function<void(const entity_key& entity, std::uint64_t version, std::span<const event_view> events)>;

/// Visits every record of every shard, each shard in order. Blocks on the disk. Errors: as journal::read().
result<void> scan_log(journal& log, std::uint16_t shards, const record_visitor& visit);

/// The same for a data directory, which a node may be using. It changes no file.
result<void> scan_log(const store_options& options, const record_visitor& visit);

/// The same for one shard, until `is_done` returns true. It is asked before each page of the log.
result<void> scan_shard(const store_options& options, shard_id shard, const record_visitor& visit,
                        const std::function<bool()>& is_done);

/// The scans above see only the shards that the directory holds. Error `shard_not_held` unless that is all of them.
result<void> check_directory_holds_all_shards(const store_options& options);

}  // namespace bv::storage
