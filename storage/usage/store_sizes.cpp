#include "storage/usage/store_sizes.hpp"

#include <vector>

#include "storage/rocks/rocks_journal.hpp"
#include "storage/rocks/rocks_tables.hpp"

namespace bv::storage {

unsigned stored_data_format(store& opened) {
  auto* const log = dynamic_cast<rocks_journal*>(opened.log.get());
  return log ? log->database().stored_format() : 0;
}

std::uint64_t estimate_log_bytes(store& measured, shard_id shard) {
  auto* const log = dynamic_cast<rocks_journal*>(measured.log.get());
  return log ? log->database().estimate_size_bytes(shard) : 0;
}

result<store_sizes> measure_store(store& measured) {
  store_sizes sizes;
  sizes.data_format = stored_data_format(measured);
  auto* const log = dynamic_cast<rocks_journal*>(measured.log.get());
  if (!log) return sizes;
  std::vector<rocksdb::ColumnFamilyMetaData> families;
  log->database().rocks().GetAllColumnFamilyMetaData(&families);
  for (const auto& family : families) {
    auto& live_bytes = family.name == "meta" ? sizes.cursor_bytes : sizes.batch_bytes;
    live_bytes += family.size;
    for (const auto& blobs : family.blob_files) {
      live_bytes += blobs.total_blob_bytes - blobs.garbage_blob_bytes;
      sizes.unreclaimed_bytes += blobs.garbage_blob_bytes;
    }
  }
  BV_ASSIGN(const auto derived, measure_rocks_tables(*measured.tables));
  sizes.entity_bytes = derived.other_file_bytes;
  for (const auto& table : derived.tables) {
    sizes.all_tables_bytes += table.file_bytes;
    sizes.table_bytes[table.name] = table.file_bytes + table.memory_bytes;
  }
  return sizes;
}

}  // namespace bv::storage
