#pragma once

#include <rocksdb/options.h>

namespace bv::storage {

/// Replaces RocksDB's memtable with a cheaper one in the same order. The column family must use the bytewise comparator,
/// and its database must not allow concurrent memtable writes.
void use_own_memtable(rocksdb::ColumnFamilyOptions& options);

}  // namespace bv::storage
