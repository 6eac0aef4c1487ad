#include "storage/rocks/options.hpp"

#include <doctest/doctest.h>
#include <rocksdb/table.h>

namespace bv::test::rocks_options {

TEST_CASE("rocks options: every column family writes tables that RocksDB 7.8 can read") {
  const rocksdb::ColumnFamilyOptions derived = storage::derived_database_options(nullptr);
  for (const auto& family : {storage::batch_family_options(), storage::meta_family_options(), derived})
    CHECK(family.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>()->format_version == 5);
}

}  // namespace bv::test::rocks_options
