// Two column families. "default": {shard BE16, index BE64} holds a batch, or the range record or compressed block that
// ends there. The bytes go to blob files when a memtable is flushed, so that RocksDB's compaction moves keys only.
// "meta": what is small and overwritten:
//   f                          {shard count u16}
//   h {shard BE16}             {term u64, vote u64}
//   p {shard BE16}             {first index kept u64}
//   k {shard BE16}             {last compressed index u64}
//   c {shard BE16} {name}      {offset u64}
//   r                          nothing; the space of a dropped shard has not been reclaimed yet
#include "storage/rocks/log_db.hpp"

#include "storage/batch.hpp"
#include "storage/coding.hpp"
#include "storage/log_rules.hpp"
#include "storage/rocks/background_watch.hpp"
#include "storage/rocks/bounded_iterator.hpp"
#include "storage/rocks/files/data_folder.hpp"
#include "storage/rocks/files/file_system.hpp"
#include "storage/rocks/files/wal.hpp"
#include "storage/rocks/log_keys.hpp"
#include "storage/rocks/options.hpp"
#include "storage/rocks/status.hpp"

namespace bv::storage {
namespace {

/// At open the end of each shard's log is read and verified, as far as either allows. What is before was
/// verified by earlier starts, and is again whenever it is read.
constexpr std::uint64_t checked_batches_max = 256;
constexpr std::size_t checked_size_bytes_max = std::size_t{1} << 20;
/// No log has as many batches.
constexpr std::uint64_t present_max = std::uint64_t{1} << 40;

const rocksdb::ReadOptions plain_reads;

}  // namespace

log_db::log_db(const store_options& options, std::string folder)
    : folder_(std::move(folder)),
      access_{options.seam, options.cipher},
      on_background_(options.on_background),
      bounds_(options.shards) {}

log_db::~log_db() {
  for (auto* family : {batches_, meta_})
    if (family) db_->DestroyColumnFamilyHandle(family).PermitUncheckedError();
}

result<std::unique_ptr<log_db>> log_db::open(const store_options& options, const inventory* required) {
  std::unique_ptr<log_db> opened(new log_db(options, options.folder + "/log"));
  BV_TRY(make_data_folder(opened->folder_, options.seam));
  BV_TRY(check_at_rest(opened->folder_, options.cipher.get()));
  BV_TRY(repair_wal(opened->folder_, opened->access_, options.on_note, required ? required->files : file_sizes{}));
  opened->tracker_ = std::make_unique<file_tracker>(options.folder, opened->access_);
  BV_TRY(opened->open_database(access::full));
  if (required) BV_TRY(opened->tracker_->start(required->derived_generation));
  BV_TRY(opened->check_blob_files());
  BV_TRY(opened->check_settings(options.shards, access::full));
  BV_TRY(opened->load_compacted());
  for (std::uint16_t i = 0; i < opened->shards(); ++i) {
    auto loaded = opened->load_bounds(shard_id{i});
    if (loaded) continue;
    if (!options.opens_corrupt || loaded.error().code != "journal_corrupt") return failure(loaded.error());
    BV_TRY(opened->load_unsound_bounds(shard_id{i}, loaded.error()));
    if (options.on_note)
      options.on_note("journal: opened in spite of corruption, which other nodes may repair: " +
                      describe(loaded.error()));
  }
  opened->synced_ = opened->db_->GetLatestSequenceNumber();
  return opened;
}

result<std::unique_ptr<log_db>> log_db::open_to_read(const store_options& options) {
  BV_TRY(check_at_rest(options.folder + "/log", options.cipher.get()));
  return open_in_use(options);
}

result<std::unique_ptr<log_db>> log_db::open_in_use(const store_options& options) {
  std::unique_ptr<log_db> opened(new log_db(options, options.folder + "/log"));
  BV_TRY(check_folder_key(opened->folder_, options.cipher.get()));
  BV_TRY(opened->open_database(access::read));
  BV_TRY(opened->check_blob_files());
  BV_TRY(opened->check_settings(options.shards, access::read));
  BV_TRY(opened->load_compacted());
  for (std::uint16_t i = 0; i < options.shards; ++i) BV_TRY(opened->load_bounds(shard_id{i}));
  return opened;
}

result<void> log_db::open_database(access wanted) {
  const std::vector<rocksdb::ColumnFamilyDescriptor> families{
      {rocksdb::kDefaultColumnFamilyName, batch_family_options()}, {"meta", meta_family_options()}};
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  rocksdb::DB* db = nullptr;
  const auto files = make_journal_files(access_);
  env_ = rocksdb::NewCompositeEnv(tracker_ ? tracker_->wrap(files) : files);
  auto options = log_database_options(env_.get(), wanted == access::read);
  watch_background(options, "log", on_background_);
  const auto status = wanted == access::read ? rocksdb::DB::OpenForReadOnly(options, folder_, families, &handles, &db)
                                             : rocksdb::DB::Open(options, folder_, families, &handles, &db);
  if (status.IsCorruption()) return failure(to_error(status, "can't open the journal in " + folder_));
  if (status.IsPathNotFound())
    return failure(error_kind::internal, "journal_corrupt", "can't open the journal: " + status.ToString(), folder_);
  if (!status.ok())
    return failure(error_kind::unavailable, status.IsNoSpace() ? "disk_full" : "data_dir_unusable",
                   "can't open the journal: " + status.ToString(), folder_);
  db_.reset(db);
  batches_ = handles[0];
  meta_ = handles[1];
  return {};
}

result<void> log_db::check_settings(std::uint16_t shards, access wanted) {
  std::string value;
  const auto status = db_->Get(plain_reads, meta_, "f", &value);
  if (status.IsNotFound() && shards == 0)
    return failure(error_kind::internal, "journal_corrupt", "nothing remains of the event log", folder_);
  if (status.IsNotFound() && wanted == access::full) {
    bytes settings;
    put_fixed(settings, shards);
    begin();
    pending_.Put(meta_, "f", settings);
    return write(true);
  }
  BV_TRY(checked(status, "can't read the journal's settings"));
  const auto found = decoder(value).fixed<std::uint16_t>();
  if (shards == 0) bounds_.resize(found);
  if (found != bounds_.size())
    return failure(error_kind::invalid, "shards_changed",
                   "the data directory was created with " + std::to_string(found) +
                       " shards and can't be opened with " + std::to_string(shards) +
                       "; its node needs [cluster] shards = " + std::to_string(found),
                   folder_);
  return {};
}

result<void> log_db::load_compacted() {
  compacted_.resize(shards());
  bounded_iterator at(*db_, meta_, "k", "l", walk_options());
  for (at.SeekToFirst(); at.Valid(); at.Next())
    if (const auto shard = decoder(at.key().ToStringView().substr(1)).key16(); shard < shards())
      compacted_[shard].value = decoder(at.value().ToStringView()).fixed<std::uint64_t>();
  return checked(at.status(), "can't read the journal's settings");
}

std::unique_ptr<rocksdb::Iterator> log_db::end_of(shard_id shard) const {
  auto at = iterate(shard);
  at->SeekToLast();
  return at;
}

result<log_index> log_db::first_kept(shard_id shard) const {
  std::string value;
  const auto status = db_->Get(plain_reads, meta_, meta_key('p', shard), &value);
  if (status.IsNotFound()) return log_bounds{}.first;
  BV_TRY(checked(status, "can't read the journal's settings"));
  return log_index{decoder(value).fixed<std::uint64_t>()};
}

result<void> log_db::load_bounds(shard_id shard) {
  log_bounds found;
  BV_ASSIGN(found.first, first_kept(shard));
  const auto at = end_of(shard);
  if (!at->status().ok()) return failed_read(shard, last_present(shard, found.first), at->status());
  const auto next = at->Valid() ? index_in_key(at->key().ToStringView()).next() : found.first;
  BV_TRY(check_end(shard, next));
  if (next <= compacted(shard)) return missing_batch(shard, next);
  if (at->Valid()) {
    bytes data;
    BV_ASSIGN(const auto last, batch_at(shard, log_index{next.value - 1}, data));
    extend(found, last);
    BV_ASSIGN(const auto first, batch_at(shard, found.first, data));
    found.first_offset = first.first_offset();
    BV_TRY(check_tail(shard, found));
  }
  set_bounds(shard, found);
  return {};
}

rocksdb::Status log_db::look_at(shard_id shard, log_index index) const {
  std::string value;
  return db_->Get(plain_reads, batches_, batch_key(shard, index), &value);
}

result<void> log_db::check_end(shard_id shard, log_index next) const {
  const auto status = look_at(shard, next);
  if (status.IsNotFound()) return {};
  return failed_read(shard, next, status.ok() ? rocksdb::Status::Corruption("adjacent data cannot be read") : status);
}

log_index log_db::last_in_place(shard_id shard, log_index first) const {
  const auto at = end_of(shard);
  if (!at->Valid()) return last_present(shard, first);
  const auto last = index_in_key(at->key().ToStringView());
  return last >= compacted(shard) && look_at(shard, last.next()).IsNotFound() ? last : last_present(shard, last);
}

log_index log_db::last_present(shard_id shard, log_index first) const {
  // An iterator does not say which key it could not read the value of. A damaged batch is present all the same.
  const auto present = [&, at = iterate(shard)](std::uint64_t index) {
    if (index <= compacted(shard).value || !look_at(shard, log_index{index}).IsNotFound()) return true;
    at->Seek(batch_key(shard, log_index{index}));
    return at->Valid() || !at->status().ok();
  };
  // A file of keys that is corrupt says of all keys in its range that they may be there: then there is no end.
  std::uint64_t step = 1;
  while (step < present_max && present(first.value + step)) step *= 2;
  if (step >= present_max) return {};
  auto low = first.value + step / 2, high = first.value + step;
  while (low + 1 < high) {
    const auto middle = low + (high - low) / 2;
    (present(middle) ? low : high) = middle;
  }
  return log_index{step == 1 ? first.value : low};
}

result<void> log_db::check_tail(shard_id shard, const log_bounds& bounds) {
  std::size_t size_bytes = 0;
  std::optional<batch_reader> later;  // only its header is used
  bytes data;
  auto index = bounds.last;
  for (std::uint64_t count = 0;
       index >= bounds.first && count < checked_batches_max && size_bytes < checked_size_bytes_max; ++count) {
    BV_ASSIGN(const auto batch, batch_at(shard, index, data));
    if (later && batch.index() < later->index() && !later->follows(batch.index(), batch.next_offset()))
      return corrupt_at(
          shard, index,
          {error_kind::internal, "journal_corrupt",
           "the batch's events are not followed by offset " + std::to_string(later->first_offset().value)});
    later = batch;
    size_bytes += data.size();
    index.value = batch.first_index().value - 1;
  }
  return {};
}

log_bounds log_db::bounds(shard_id shard) const {
  const std::lock_guard lock(bounds_mutex_);
  return bounds_.at(shard.value);
}

void log_db::set_bounds(shard_id shard, const log_bounds& bounds) {
  const std::lock_guard lock(bounds_mutex_);
  bounds_.at(shard.value) = bounds;
}

result<log_index> log_db::find(shard_id shard, event_offset offset) {
  bytes data;
  return find_offset(shard, bounds(shard), offset, [&](log_index at) { return batch_at(shard, at, data); });
}

result<hard_state> log_db::read_hard_state(shard_id shard) {
  std::string value;
  const auto status = db_->Get(plain_reads, meta_, meta_key('h', shard), &value);
  if (status.IsNotFound()) return hard_state{};
  BV_TRY(checked(status, "can't read the term and vote of shard " + std::to_string(shard.value)));
  decoder in(value);
  hard_state state;
  state.term = term_number{in.fixed<std::uint64_t>()};
  state.vote = in.fixed<std::uint64_t>();
  return state;
}

result<bool> log_db::has_votes() {
  for (shard_id shard{0}; shard.value < shards(); shard = shard.next()) {
    BV_ASSIGN(const auto state, read_hard_state(shard));
    if (state.vote != 0) return true;
  }
  return false;
}

result<event_offset> log_db::read_cursor(std::string_view subscription, shard_id shard) {
  std::string value;
  const auto status = db_->Get(plain_reads, meta_, meta_key('c', shard, subscription), &value);
  if (status.IsNotFound()) return event_offset{};
  BV_TRY(checked(status, "can't read the cursor of " + std::string(subscription)));
  return event_offset{decoder(value).fixed<std::uint64_t>()};
}

result<std::vector<stored_cursor>> log_db::cursors(const std::function<bool(std::string_view)>& wanted,
                                                   std::string_view skipped, const stored_cursor& after,
                                                   std::size_t count_max) {
  bounded_iterator at(*db_, meta_, meta_key('c', after.shard, after.subscription) + '\0', "d", walk_options());
  std::vector<stored_cursor> found;
  for (at.SeekToFirst(); at.Valid() && found.size() < count_max; at.Next()) {
    decoder key(at.key().ToStringView().substr(1));
    const shard_id shard{key.key16()};
    if (!skipped.empty() && key.rest.starts_with(skipped)) {
      at.SeekForPrev(meta_key('c', shard, skipped) + '\xff');
      if (at.Valid()) continue;
      break;
    }
    if (wanted && !wanted(key.rest)) continue;
    found.push_back(
        {std::string(key.rest), shard, event_offset{decoder(at.value().ToStringView()).fixed<std::uint64_t>()}});
  }
  BV_TRY(checked(at.status(), "can't read the cursors"));
  return found;
}

result<std::string> log_db::identity() {
  std::string name;
  BV_TRY(checked(db_->GetDbIdentity(name), "can't read the journal's identity"));
  return name;
}

}  // namespace bv::storage
