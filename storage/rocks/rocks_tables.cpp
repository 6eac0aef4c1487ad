#include "storage/rocks/rocks_tables.hpp"

#include <rocksdb/experimental.h>

#include <atomic>
#include <map>
#include <mutex>

#include "base/threads/memory_only_reads.hpp"
#include "storage/coding.hpp"
#include "storage/rocks/bounded_iterator.hpp"
#include "storage/rocks/status.hpp"

namespace bv::storage {
namespace {

bytes row_prefix(std::uint32_t number) {
  bytes key(1, 'd');
  put_key32(key, number);
  return key;
}

class rocks_table final : public table {
 public:
  rocks_table(std::shared_ptr<derived_db> db, std::string name, std::uint32_t number)
      : db_(std::move(db)), name_(std::move(name)), prefix_(row_prefix(number)), end_(row_prefix(number + 1)) {}

  result<void> write_borrowed(std::span<const borrowed_write> changes) override {
    if (dropped_) return table_dropped(name_);
    constexpr std::size_t overhead_bytes = 16;  // of a row in the batch, with its prefix
    std::size_t size_bytes = overhead_bytes;
    for (const auto& [key, value] : changes) size_bytes += overhead_bytes + key.size() + (value ? value->size() : 0);
    rocksdb::WriteBatch batch(size_bytes);
    bytes prefixed = prefix_;
    for (const auto& [key, value] : changes) {
      prefixed.resize(prefix_.size());
      prefixed += key;
      if (value)
        batch.Put(prefixed, *value);
      else
        batch.Delete(prefixed);
    }
    db_->table_rows_written() += batch.Count();
    return db_->write(batch);
  }

  result<std::optional<bytes>> get(bytes_view key) const override {
    if (dropped_) return table_dropped(name_);
    bytes value;
    rocksdb::ReadOptions options;
    if (memory_only_reads::is_active()) options.read_tier = rocksdb::kBlockCacheTier;
    thread_local bytes prefixed;  // keeps its memory
    const auto status = db_->db().Get(options, prefixed.assign(prefix_).append(key), &value);
    if (status.IsIncomplete() && memory_only_reads::is_active()) return memory_only_reads::miss();
    if (status.IsNotFound()) return std::optional<bytes>{};
    BV_TRY(checked(status, "can't read table " + name_));
    return std::optional{std::move(value)};
  }

  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override {
    if (dropped_) return table_dropped(name_);
    if (!until.empty() && until <= from) return {};
    const auto low = prefix_ + bytes(from), high = until.empty() ? end_ : prefix_ + bytes(until);
    const rocksdb::Slice first(low), last(high);
    auto options = walk_options();
    options.iterate_lower_bound = &first;
    options.iterate_upper_bound = &last;
    const std::unique_ptr<rocksdb::Iterator> at(db_->db().NewIterator(options));
    for (reverse ? at->SeekToLast() : at->SeekToFirst(); at->Valid(); reverse ? at->Prev() : at->Next())
      if (!visit(at->key().ToStringView().substr(prefix_.size()), at->value().ToStringView())) break;
    return checked(at->status(), "can't scan table " + name_);
  }

  result<void> reclaim_space() override {
    BV_TRY(db_->flush(true));  // only files are compacted
    const rocksdb::Slice first(prefix_), last(end_);
    return checked(rocksdb::experimental::SuggestCompactRange(&db_->db(), &first, &last),
                   "can't compact table " + name_);
  }

  void mark_dropped() { dropped_ = true; }

 private:
  const std::shared_ptr<derived_db> db_;
  const std::string name_;
  const bytes prefix_, end_;
  std::atomic<bool> dropped_{false};
};

class rocks_tables final : public table_store {
 public:
  explicit rocks_tables(std::shared_ptr<derived_db> db) : db_(std::move(db)) {}

  result<std::shared_ptr<table>> open(std::string_view name) override {
    BV_TRY(check_table_name(name));
    const std::lock_guard lock(mutex_);
    if (const auto found = opened_.find(name); found != opened_.end()) return found->second;
    BV_ASSIGN(const auto known, number_at("n" + std::string(name)));
    auto number = known;
    if (number == 0) {
      BV_ASSIGN(const auto last, number_at("c"));
      number = last + 1;
      bytes value;
      put_fixed(value, number);
      rocksdb::WriteBatch batch;
      batch.Put("c", value);
      batch.Put("n" + std::string(name), value);
      BV_TRY(db_->write(batch));
    }
    auto made = std::make_shared<rocks_table>(db_, std::string(name), number);
    opened_.emplace(name, made);
    return made;
  }

  result<std::vector<std::string>> names() const override {
    const std::lock_guard lock(mutex_);
    std::vector<std::string> all;
    const std::unique_ptr<rocksdb::Iterator> at(db_->db().NewIterator(walk_options()));
    for (at->Seek("n"); at->Valid() && at->key().starts_with("n"); at->Next())
      all.emplace_back(at->key().ToStringView().substr(1));
    BV_TRY(checked(at->status(), "can't list the tables"));
    return all;
  }

  result<void> drop(std::string_view name) override {
    BV_TRY(check_table_name(name));
    const std::lock_guard lock(mutex_);
    BV_ASSIGN(const auto number, number_at("n" + std::string(name)));
    if (number == 0) return {};
    if (const auto found = opened_.find(name); found != opened_.end()) {
      found->second->mark_dropped();
      opened_.erase(found);
    }
    rocksdb::WriteBatch batch;
    batch.Delete("n" + std::string(name));
    batch.DeleteRange(row_prefix(number), row_prefix(number + 1));
    return db_->write(batch);
  }

  std::uint64_t rows_written() const override { return db_->table_rows_written(); }

  result<derived_sizes> measure() const {
    derived_sizes sizes{.tables = {}, .other_file_bytes = file_bytes("", "d") + file_bytes("e", "\xff")};
    BV_ASSIGN(const auto all, names());
    for (const auto& name : all) {
      BV_ASSIGN(const auto number, number_at("n" + name));
      if (number == 0) continue;  // it has just been dropped
      const auto first = row_prefix(number), until = row_prefix(number + 1);
      sizes.tables.push_back({name, file_bytes(first, until)});
      auto options = walk_options();
      options.read_tier = rocksdb::kMemtableTier;
      bounded_iterator row(db_->db(), db_->db().DefaultColumnFamily(), first, until, options);
      for (row.SeekToFirst(); row.Valid(); row.Next())
        sizes.tables.back().memory_bytes += row.key().size() + row.value().size();
      BV_TRY(checked(row.status(), "can't measure table " + name));
    }
    return sizes;
  }

 private:
  std::uint64_t file_bytes(const bytes& first, const bytes& until) const {
    const rocksdb::Range range(first, until);
    std::uint64_t size_bytes = 0;
    db_->db().GetApproximateSizes(&range, 1, &size_bytes).PermitUncheckedError();
    return size_bytes;
  }

  result<std::uint32_t> number_at(const std::string& key) const {
    std::string value;
    const auto status = db_->db().Get({}, key, &value);
    if (status.IsNotFound()) return 0;
    BV_TRY(checked(status, "can't read the list of tables"));
    return decoder(value).fixed<std::uint32_t>();
  }

  const std::shared_ptr<derived_db> db_;
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<rocks_table>, std::less<>> opened_;
};

}  // namespace

std::unique_ptr<table_store> make_rocks_tables(std::shared_ptr<derived_db> db) {
  return std::make_unique<rocks_tables>(std::move(db));
}

result<derived_sizes> measure_rocks_tables(const table_store& tables) {
  return dynamic_cast<const rocks_tables&>(tables).measure();
}

}  // namespace bv::storage
