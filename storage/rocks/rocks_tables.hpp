#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "storage/rocks/derived_db.hpp"
#include "storage/table.hpp"

namespace bv::storage {

/// Tables as key ranges of the derived database. A table's rows bear its number, which is never used again.
std::unique_ptr<table_store> make_rocks_tables(std::shared_ptr<derived_db> db);

/// The approximate sizes of the derived database's key ranges.
struct derived_sizes {
  struct table_size {
    std::string name;
    std::uint64_t file_bytes = 0;
    std::uint64_t memory_bytes = 0;  ///< of the rows in memtables
  };
  std::vector<table_size> tables;
  std::uint64_t other_file_bytes = 0;  ///< of all keys that are not rows of a table
};

/// `tables` must come from make_rocks_tables(). Blocks.
result<derived_sizes> measure_rocks_tables(const table_store& tables);

}  // namespace bv::storage
