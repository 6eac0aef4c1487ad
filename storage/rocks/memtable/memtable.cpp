// Debian builds RocksDB with its assertions, which repeat most comparisons of an insert, and each comparison is a chain
// of virtual calls. An insert into this memtable takes a tenth of the instructions. No file changes, and a flush checks
// the order of its keys with RocksDB's own comparator (`check_flush_compaction_key_order`).
//
// The memtable interface is public, but two of its parameter types are not. They are declared below as far as they are
// used. This was checked for RocksDB 7.8 only, so other versions keep their own memtable.
#include "storage/rocks/memtable/memtable.hpp"

#include <rocksdb/comparator.h>
#include <rocksdb/memtablerep.h>
#include <rocksdb/version.h>

#include <memory>

#include "base/assert.hpp"
#include "storage/rocks/memtable/skip_list.hpp"

namespace rocksdb {

class Arena {
 public:
  char* AllocateAligned(std::size_t size_bytes, std::size_t huge_page_bytes, Logger* logger);
};

class LookupKey {
 public:
  const char* entry;  ///< the first member: the key with its size, as at the start of an entry
};

}  // namespace rocksdb

namespace bv::storage {
namespace {

constexpr bool is_checked_rocksdb = ROCKSDB_MAJOR == 7 && ROCKSDB_MINOR == 8;

class skip_list_iterator final : public rocksdb::MemTableRep::Iterator {
 public:
  explicit skip_list_iterator(const skip_list& entries) : entries_(entries) {}

  [[nodiscard]] bool Valid() const override { return entry_ != nullptr; }
  [[nodiscard]] const char* key() const override { return entry_; }
  void Next() override { entry_ = skip_list::next(entry_); }
  void Prev() override { entry_ = entries_.last_before(skip_list::key_of(entry_)); }
  void Seek(const rocksdb::Slice& key, const char* entry) override {
    entry_ = entries_.first_at_or_after(target(key, entry));
  }
  void SeekForPrev(const rocksdb::Slice& key, const char* entry) override {
    entry_ = entries_.last_at_or_before(target(key, entry));
  }
  void SeekToFirst() override { entry_ = entries_.first(); }
  void SeekToLast() override { entry_ = entries_.last(); }

 private:
  static std::string_view target(const rocksdb::Slice& key, const char* entry) {
    return entry != nullptr ? skip_list::key_of(entry) : key.ToStringView();
  }

  const skip_list& entries_;
  const char* entry_ = nullptr;
};

class skip_list_memtable final : public rocksdb::MemTableRep {
 public:
  using MemTableRep::MemTableRep;

  /// RocksDB fills and inserts each entry before it allocates the next.
  rocksdb::KeyHandle Allocate(const std::size_t size_bytes, char** entry) override {
    constexpr auto link_bytes = sizeof(skip_list::link);
    height_ = entries_.draw_height();
    const auto links_bytes = static_cast<std::size_t>(height_) * link_bytes;
    auto space_bytes = link_bytes - 1 + links_bytes + size_bytes;
    void* memory = MemTableRep::Allocate(space_bytes, entry);
    *entry = static_cast<char*>(std::align(link_bytes, links_bytes + size_bytes, memory, space_bytes)) + links_bytes;
    allocated_ = *entry;
    return allocated_;
  }

  bool InsertKey(rocksdb::KeyHandle handle) override {
    BV_ASSERT(handle == allocated_, "a memtable has two writers");
    return entries_.insert(allocated_, height_);
  }
  void Insert(rocksdb::KeyHandle handle) override { InsertKey(handle); }

  bool Contains(const char* entry) const override {
    const auto key = skip_list::key_of(entry);
    const char* const found = entries_.first_at_or_after(key);
    return found != nullptr && skip_list::compare(skip_list::key_of(found), key) == 0;
  }

  void Get(const rocksdb::LookupKey& key, void* context, bool (*visit)(void*, const char*)) override {
    const char* entry = entries_.first_at_or_after(skip_list::key_of(key.entry));
    while (entry != nullptr && visit(context, entry)) entry = skip_list::next(entry);
  }

  Iterator* GetIterator(rocksdb::Arena* arena) override {
    if (arena == nullptr) return new skip_list_iterator(entries_);
    return new (arena->AllocateAligned(sizeof(skip_list_iterator), 0, nullptr)) skip_list_iterator(entries_);
  }

  /// The allocator accounts for all entries.
  std::size_t ApproximateMemoryUsage() override { return 0; }

 private:
  skip_list entries_;
  char* allocated_ = nullptr;
  int height_ = 0;  ///< of allocated_
};

/// Keeps the name of its base, so that other programs can read a database's OPTIONS file.
class skip_list_memtable_factory final : public rocksdb::SkipListFactory {
 public:
  using SkipListFactory::CreateMemTableRep;
  rocksdb::MemTableRep* CreateMemTableRep(const rocksdb::MemTableRep::KeyComparator&, rocksdb::Allocator* allocator,
                                          const rocksdb::SliceTransform*, rocksdb::Logger*) override {
    return new skip_list_memtable(allocator);
  }
  [[nodiscard]] bool IsInsertConcurrentlySupported() const override { return false; }
};

}  // namespace

void use_own_memtable(rocksdb::ColumnFamilyOptions& options) {
  BV_ASSERT(options.comparator == rocksdb::BytewiseComparator(), "the memtable would not use this comparator");
  if constexpr (is_checked_rocksdb) options.memtable_factory = std::make_shared<skip_list_memtable_factory>();
}

}  // namespace bv::storage
