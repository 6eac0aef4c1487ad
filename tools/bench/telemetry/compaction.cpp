#include "tools/bench/telemetry/compaction.hpp"

#include <rocksdb/db.h>

#include <filesystem>

#include "storage/rocks/options.hpp"
#include "tools/bench/harness/bench_result.hpp"

namespace bv::bench {
namespace {

/// Compacts a closed database, and returns the size of its tables and blobs.
result<double> compacted_bytes(const std::string& folder, const rocksdb::DBOptions& options,
                               const std::vector<rocksdb::ColumnFamilyDescriptor>& families) {
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  rocksdb::DB* opened = nullptr;
  auto status = rocksdb::DB::Open(options, folder, families, &handles, &opened);
  std::unique_ptr<rocksdb::DB> db(opened);
  rocksdb::CompactRangeOptions everything;
  everything.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForce;
  everything.blob_garbage_collection_policy = rocksdb::BlobGarbageCollectionPolicy::kForce;
  everything.blob_garbage_collection_age_cutoff = 1;
  for (auto* family : handles) {
    if (status.ok()) status = db->CompactRange(everything, family, nullptr, nullptr);
    db->DestroyColumnFamilyHandle(family);
  }
  if (!status.ok()) return check_failed("cannot compact " + folder + ": " + status.ToString());
  db.reset();
  double size_bytes = 0;
  for (const auto& file : std::filesystem::directory_iterator(folder))
    if (file.path().extension() == ".sst" || file.path().extension() == ".blob")
      size_bytes += static_cast<double>(file.file_size());
  return size_bytes;
}

}  // namespace

result<stored_size> compact_data_dir(const std::string& data_dir) {
  BV_ASSIGN(const auto log, compacted_bytes(data_dir + "/log", storage::log_database_options(nullptr),
                                            {{rocksdb::kDefaultColumnFamilyName, storage::batch_family_options()},
                                             {"meta", storage::meta_family_options()}}));
  const auto derived_options = storage::derived_database_options(nullptr);
  BV_ASSIGN(const auto derived, compacted_bytes(data_dir + "/derived", derived_options,
                                                {{rocksdb::kDefaultColumnFamilyName, derived_options}}));
  return stored_size{log, derived};
}

}  // namespace bv::bench
