// The batches go into a new database in `FOLDER/work`. After each flush, its blob files move to `FOLDER/log`; at the
// end, the other files follow. The result is the directory that a node with all shards would have written.
//
// Replicas drop expired records at different times, so the pages of one shard may come from logs that differ. A Raft
// follower with changing leaders gets the same mixture. It is valid if it has the state of every dropped record.
#include "storage/parts/gather_backup.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "storage/backup/dropped_records.hpp"
#include "storage/backup/files.hpp"
#include "storage/compaction/block.hpp"
#include "storage/log_rules.hpp"
#include "storage/parts/log_builder.hpp"

namespace bv::storage {
namespace {

constexpr int gather_cuts_max = 5;
/// The upper limit is below the size at which RocksDB flushes by itself.
constexpr std::uint64_t gathered_file_bytes_min = std::uint64_t{2} << 20;
constexpr std::uint64_t gathered_file_bytes_max = std::uint64_t{48} << 20;

class gathered_backup {
 public:
  gathered_backup(shard_reader& source, const std::string& folder, backup_options options, const gather_options& gather)
      : source_(source), folder_(folder), options_(std::move(options)), gather_(gather), pace_(options_.task) {}

  result<backup_manifest> make() {
    store_options work;
    work.folder = folder_ + "/" + backup_work_folder;
    work.shards = static_cast<std::uint16_t>(options_.through.size());
    work.cipher = gather_.cipher;
    work.seam = options_.task.seam;
    BV_TRY(make_folder(folder_ + "/log"));
    BV_ASSIGN(builder_, log_builder::create(work));
    made_.chain = chain_anchor{std::vector<timestamp>(work.shards), gather_.cipher != nullptr};
    BV_TRY(copy_log());
    for (shard_id shard; shard.value < work.shards; shard = shard.next()) {
      BV_TRY(copy_cursors(shard));
      made_.shards.push_back(builder_->extent(shard));
    }
    BV_TRY(take_files(true));
    pace_.end();
    BV_ASSIGN(made_.store, builder_->database().identity());
    builder_.reset();
    std::error_code ignored;  // a restore does not look at it
    std::filesystem::remove_all(work.folder, ignored);
    std::ranges::sort(made_.files, {}, &backup_file::name);
    return publish_backup(folder_, std::move(made_), options_);
  }

 private:
  result<void> copy_log() {
    for (int cuts = 1;; ++cuts) {
      std::vector<restored_shard> ends;
      ends.reserve(options_.through.size());
      bool is_at_cut = true;
      for (shard_id shard; shard.value < options_.through.size(); shard = shard.next()) {
        BV_TRY(copy_shard(shard));
        const auto extent = builder_->extent(shard);
        ends.push_back({extent.last, extent.last_offset, extent.last_term});
        is_at_cut = is_at_cut && extent.last == options_.through[shard.value];
      }
      if (is_at_cut && dropped_.check(ends)) return {};
      if (!gather_.advance || cuts == gather_cuts_max)
        return failure(error_kind::unavailable, "events_dropped",
                       "retention dropped events faster than the backup copied them; make the backup again, with a "
                       "higher rate or a longer [retention] way_back");
      BV_TRY(gather_.advance(options_));
    }
  }

  /// Ends after the cut if retention has merged its last batch with later ones.
  result<void> copy_shard(shard_id shard) {
    const auto through = options_.through[shard.value];
    const auto see = [&](const batch_reader& batch) {
      dropped_.see(shard, batch);
      if (!batch.is_control()) made_.chain->stamps[shard.value] = batch.written_at();
    };
    for (auto next = builder_->extent(shard).last.next(); next <= through;) {
      BV_ASSIGN(auto page, source_.read(shard, next, log_page_size_bytes));
      if (page.empty()) return missing_batch(shard, next);
      const auto last = std::ranges::lower_bound(page, through, {}, &log_entry::index);
      if (last != page.end()) page.erase(std::next(last), page.end());
      const auto size_bytes = size_of_entries(page);
      const bool is_first = read_batches_ == 0;
      read_bytes_ += size_bytes;
      read_batches_ += page.back().index.value + 1 - next.value;
      is_first ? pace_.begin("copy", estimated_bytes()) : pace_.expect(estimated_bytes());
      BV_TRY(pace_.take(size_bytes));
      BV_TRY(builder_->append(shard, page, see));
      next = page.back().index.next();
      // Files grow with the backup, so that a small one needs little room and a large one has few files.
      const auto written = builder_->written_bytes();
      if (written - taken_bytes_ >= std::clamp(written / 8, gathered_file_bytes_min, gathered_file_bytes_max))
        BV_TRY(take_files(false));
    }
    return {};
  }

  /// For the progress, from the mean size of the batches so far.
  [[nodiscard]] std::uint64_t estimated_bytes() const {
    std::uint64_t batches = 0;
    for (const auto last : options_.through) batches += last.value;
    return std::max(read_bytes_, read_bytes_ / read_batches_ * batches);
  }

  result<void> copy_cursors(shard_id shard) {
    BV_TRY(pace_.take(0));
    BV_ASSIGN(const auto cursors, read_portable_cursors(source_, shard, true));
    return builder_->put_cursors(cursors);
  }

  result<void> take_files(bool all) {
    taken_bytes_ = builder_->written_bytes();
    auto& log = builder_->database();
    BV_TRY(log.flush());
    // Not log_db::with_files(), which would report the moved files as lost.
    return with_live_files(log.rocks(), gather_.cipher.get(), [&](const std::vector<live_file>& files) -> result<void> {
      for (const auto& file : files) {
        const bool is_taken = std::ranges::count(made_.files, "log/" + file.name, &backup_file::name) > 0;
        if (!is_taken && (all || file.name.ends_with(".blob"))) BV_TRY(take_file(file));
      }
      return {};
    });
  }

  result<void> take_file(const live_file& file) {
    const backup_task unlimited{
        .bytes_per_s_max = 0, .on_progress = {}, .stop = options_.task.stop, .cipher = {}, .seam = options_.task.seam};
    pace local(unlimited);
    const auto name = "log/" + file.name, path = folder_ + "/" + name;
    const bool has_batches = file.name.ends_with(".blob");
    if (has_batches)
      BV_TRY(rename_durably(file.path, path));
    else if (file.contents.empty())
      BV_TRY(copy_file(file.path, path, file.size, local));
    else
      BV_TRY(write_file(path, file.contents, options_.task.seam));
    BV_ASSIGN(const auto sum, digest_file(path, local));
    made_.files.push_back({name, sum.size, sum.digest});
    if (!has_batches || !gather_.export_file) return {};
    BV_TRY(gather_.export_file(made_.files.back()));
    std::error_code ignored;  // the caller deletes the folder in the end
    std::filesystem::remove(path, ignored);
    return {};
  }

  shard_reader& source_;
  const std::string& folder_;
  backup_options options_;
  const gather_options& gather_;
  pace pace_;
  std::unique_ptr<log_builder> builder_;
  dropped_records dropped_;
  backup_manifest made_;
  std::uint64_t read_bytes_ = 0, read_batches_ = 0, taken_bytes_ = 0;
};

}  // namespace

result<backup_manifest> gather_backup(shard_reader& source, const std::string& folder, backup_options options,
                                      const gather_options& gather) {
  const auto beside = options.beside;
  return in_backup_folder(folder, beside,
                          [&] { return gathered_backup(source, folder, std::move(options), gather).make(); });
}

}  // namespace bv::storage
