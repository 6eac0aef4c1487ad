#pragma once

#include <memory>

#include "storage/derived_store.hpp"
#include "storage/table.hpp"

namespace bv::sim {

/// A derived store whose every answer depends on its content alone, so that the tier on real files does what the one in
/// memory does: whether something is certainly absent would else depend on filters and caches.
std::unique_ptr<storage::derived_store> make_exact_derived(std::unique_ptr<storage::derived_store> behind);

/// The same for tables: under memory_only_reads every read misses, whatever RocksDB has in memory.
std::unique_ptr<storage::table_store> make_exact_tables(std::unique_ptr<storage::table_store> behind);

}  // namespace bv::sim
