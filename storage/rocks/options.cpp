#include "storage/rocks/options.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/comparator.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/memtablerep.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>

#include <bit>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string_view>

#include "base/assert.hpp"

namespace bv::storage {
namespace {

constexpr std::size_t mib = std::size_t{1} << 20;

/// RocksDB would go on by itself once space is free. We stop at the first failure instead: after a failed
/// sync nobody knows what the page cache still holds.
class no_recovery final : public rocksdb::EventListener {
 public:
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status, bool* auto_recovery) override {
    *auto_recovery = false;
  }
};

/// RocksDB's own log goes nowhere: what matters in it reaches us as a status, and Debian's build, which keeps its
/// assertions, aborts when a full disk refuses a line of its LOG file.
class no_log final : public rocksdb::Logger {
 public:
  using Logger::Logv;
  void Logv(const char*, va_list) override {}
};

/// The memtable remembers where it has last put a key with the same prefix, and searches from there instead of from its
/// top: a search costs a miss of the processor's cache at nearly each step. No key with a prefix may begin a DeleteRange:
/// RocksDB 7.8 would use the place in another list, and corrupt both (its issue 5118). So batches do without.
void insert_near_the_last(rocksdb::ColumnFamilyOptions& options, const rocksdb::SliceTransform* prefix) {
  options.memtable_insert_with_hint_prefix_extractor.reset(prefix);
}

/// A cheaper comparison for RocksDB's skip list. Debian's build keeps its assertions, which repeat most comparisons of
/// an insert, and each one passes through two virtual calls, performance counters and more assertions.
///
/// The order is the same as RocksDB's, so no file changes: user keys ascending by their bytes, then sequence numbers
/// descending. rocksdb/memtablerep.h declares the format of an entry frozen. It starts with
///
///   size of the next two fields (varint) | user key | sequence number << 8 | type (64 bits, little-endian)
///
/// A flush checks the order of its keys with RocksDB's comparator (`check_flush_compaction_key_order`).
class direct_key_comparator final : public rocksdb::MemTableRep::KeyComparator {
 public:
  rocksdb::Slice decode_key(const char* entry) const override {
    std::size_t size = 0;
    for (unsigned shift = 0;; shift += 7) {
      const auto byte = static_cast<unsigned char>(*entry++);
      size |= std::size_t{byte & 0x7FU} << shift;
      if (byte < 0x80) return {entry, size};
    }
  }

  int operator()(const char* left, const char* right) const override { return (*this)(left, decode_key(right)); }

  int operator()(const char* left_entry, const rocksdb::Slice& right) const override {
    const auto left = decode_key(left_entry);
    if (const int order = user_key(left).compare(user_key(right)); order != 0) return order;
    const auto left_sequence = sequence(left), right_sequence = sequence(right);
    return static_cast<int>(left_sequence < right_sequence) - static_cast<int>(left_sequence > right_sequence);
  }

 private:
  static constexpr std::size_t trailer_bytes = sizeof(std::uint64_t);

  static std::string_view user_key(const rocksdb::Slice& key) { return {key.data(), key.size() - trailer_bytes}; }

  static std::uint64_t sequence(const rocksdb::Slice& key) {
    static_assert(std::endian::native == std::endian::little);
    std::uint64_t trailer = 0;
    std::memcpy(&trailer, key.data() + key.size() - trailer_bytes, trailer_bytes);
    return trailer >> 8;
  }
};

/// Keeps the name of its base, so that a database's OPTIONS file stays the same.
class direct_skip_list_factory final : public rocksdb::SkipListFactory {
 public:
  using SkipListFactory::CreateMemTableRep;
  rocksdb::MemTableRep* CreateMemTableRep(const rocksdb::MemTableRep::KeyComparator& /*general*/,
                                          rocksdb::Allocator* allocator, const rocksdb::SliceTransform* transform,
                                          rocksdb::Logger* logger) override {
    return SkipListFactory::CreateMemTableRep(comparator_, allocator, transform, logger);
  }

 private:
  direct_key_comparator comparator_;  ///< memtables refer to it; their column family keeps this factory alive
};

void compare_directly(rocksdb::ColumnFamilyOptions& options) {
  BV_ASSERT(options.comparator == rocksdb::BytewiseComparator(), "the memtable would not use this comparator");
  options.memtable_factory = std::make_shared<direct_skip_list_factory>();
}

rocksdb::DBOptions common_options(rocksdb::Env* env) {
  rocksdb::DBOptions options;
  options.create_if_missing = true;
  options.create_missing_column_families = true;
  if (env) options.env = env;
  options.max_background_jobs = 2;
  options.max_bgerror_resume_count = 0;
  options.listeners.push_back(std::make_shared<no_recovery>());
  // Only one thread writes each database.
  options.allow_concurrent_memtable_write = false;
  options.enable_write_thread_adaptive_yield = false;
  // Files are written back as they grow, so that a journal fsync never waits behind a whole flushed memtable.
  options.bytes_per_sync = mib;
  options.avoid_unnecessary_blocking_io = true;
  options.info_log = std::make_shared<no_log>();
  options.info_log_level = rocksdb::FATAL_LEVEL;
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  return options;
}

}  // namespace

rocksdb::DBOptions log_database_options(rocksdb::Env* env, bool read_only) {
  auto options = common_options(env);
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kAbsoluteConsistency;
  // Recycled files would hide where a log ends (see wal.cpp).
  options.recycle_log_file_num = 0;
  // RocksDB 7.8 may note a file of the log after it was dropped, and then miss it in a
  // healthy folder. wal.cpp looks for itself. What an older version of ours has noted goes
  // at the first start; RocksDB can't do that where it must not write, and would crash.
  options.track_and_verify_wals_in_manifest = read_only;
  options.max_total_wal_size = 96 * mib;
  // A start after a crash must not wait until the replayed memtable is written out.
  options.avoid_flush_during_recovery = true;
  return options;
}

rocksdb::ColumnFamilyOptions batch_family_options() {
  rocksdb::ColumnFamilyOptions options;
  compare_directly(options);
  options.write_buffer_size = 64 * mib;
  options.max_write_buffer_number = 3;
  options.compression = rocksdb::kNoCompression;
  options.enable_blob_files = true;
  options.min_blob_size = 0;
  options.blob_file_size = 256 * mib;
  // Files of keys are tiny; merging them early buys nothing.
  options.level0_file_num_compaction_trigger = 8;
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(8 * mib);
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return options;
}

rocksdb::ColumnFamilyOptions meta_family_options() {
  rocksdb::ColumnFamilyOptions options;
  compare_directly(options);
  options.write_buffer_size = 4 * mib;
  insert_near_the_last(options, rocksdb::NewCappedPrefixTransform(64));  // the same few keys, over and over
  options.compression = rocksdb::kNoCompression;
  return options;
}

rocksdb::Options derived_database_options(rocksdb::Env* env) {
  rocksdb::Options options(common_options(env), {});
  compare_directly(options);
  // What is in memtables is replayed after a crash: few and small ones.
  options.write_buffer_size = 32 * mib;
  options.max_write_buffer_number = 3;
  options.compression = rocksdb::kLZ4Compression;
  options.compression_per_level = {rocksdb::kNoCompression, rocksdb::kNoCompression};
  for (int level = 2; level < options.num_levels; ++level)
    options.compression_per_level.push_back(rocksdb::kLZ4Compression);
  options.level_compaction_dynamic_level_bytes = false;
  options.skip_stats_update_on_db_open = true;
  // Kind and shard; or a table, and the letter of its index. A table is dropped from a key of 5 bytes, which has none.
  insert_near_the_last(options, rocksdb::NewFixedPrefixTransform(6));
  // As the filter of the files, below.
  options.memtable_whole_key_filtering = true;
  options.memtable_prefix_bloom_size_ratio = 0.02;
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(64 * mib);
  // A command for a new entity asks for keys that don't exist; the filter answers without reading.
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return options;
}

}  // namespace bv::storage
