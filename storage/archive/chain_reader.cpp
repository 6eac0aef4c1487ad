#include "storage/archive/chain_reader.hpp"

#include <algorithm>
#include <filesystem>

#include "storage/backup/files.hpp"
#include "storage/backup/moments.hpp"
#include "storage/rocks/log_db.hpp"

namespace bv::storage {
namespace {

constexpr std::uint64_t segment_file_size_bytes_max = std::uint64_t{1} << 30;

/// These cursors are times and counts. A restore keeps their latest values, whatever its point.
bool is_deployment_cursor(std::string_view name) { return name.starts_with("deployed/"); }

result<segment_chain> find_chain_in(const std::string& backup, const backup_manifest& base) {
  namespace fs = std::filesystem;
  std::error_code code;
  std::optional<bytes> head;
  if (const auto path = backup + "/" + chain_head_file; fs::exists(path, code)) {
    BV_ASSIGN(head, read_small_file(path, segment_file_size_bytes_max));
  }
  std::vector<listed_file> files;
  const auto folder = backup + "/" + segments_folder;
  if (fs::exists(folder, code))
    for (fs::directory_iterator entry(folder, code), end; !code && entry != end; entry.increment(code)) {
      std::error_code renamed;  // a running node's draft
      files.push_back({entry->path().filename().string(), entry->file_size(renamed)});
    }
  if (code) return failure(error_kind::unavailable, "disk_failed", "cannot list it: " + code.message(), folder);
  return find_chain(base, head, files);
}

/// Checks that the batch is intact and follows its shard's end, and moves that end.
std::optional<batch_reader> follow_batch(const archived_batch& batch, std::vector<restored_shard>& ends) {
  if (batch.shard.value >= ends.size() || !verify_batch(batch.data)) return std::nullopt;
  const auto reader = *batch_reader::open(batch.data);
  auto& end = ends[batch.shard.value];
  if (reader.index() != end.last.next() || reader.first_offset() != end.last_offset.next()) return std::nullopt;
  end = {reader.index(), event_offset{reader.next_offset().value - 1}, reader.term()};
  return reader;
}

}  // namespace

chain_reader::chain_reader(std::string folder, backup_manifest base, segment_chain chain,
                           std::shared_ptr<const file_cipher> cipher)
    : folder_(std::move(folder)),
      base_(std::move(base)),
      chain_(std::move(chain)),
      cipher_(std::move(cipher)),
      extended_(base_) {}

result<std::shared_ptr<chain_reader>> chain_reader::open(const std::string& backup, std::optional<timestamp> until,
                                                         std::shared_ptr<const file_cipher> cipher) {
  BV_ASSIGN(auto base, read_manifest(backup));
  BV_ASSIGN(auto whole, find_chain_in(backup, base));
  BV_ASSIGN(auto chain, chain_until(std::move(whole), base, until));
  if (chain.segments.empty() && chain.until == base.created_at) return std::shared_ptr<chain_reader>();
  std::shared_ptr<chain_reader> reader(new chain_reader(backup, std::move(base), std::move(chain), std::move(cipher)));
  BV_TRY(reader->extend_manifest());
  return reader;
}

result<void> chain_reader::extend_manifest() {
  extended_.created_at = chain_.until;
  if (chain_.segments.empty()) return {};
  BV_ASSIGN(const auto last, read(chain_.segments.size() - 1));
  extended_.cut = backup_cut{chain_.until, {}};
  for (std::size_t i = 0; i < extended_.shards.size(); ++i) {
    const auto& end = last.header.ends[i];
    auto& shard = extended_.shards[i];
    shard = {shard.first, end.last, shard.first_offset, end.last_offset, end.term, {}};
    extended_.cut->last.push_back(end.last);
  }
  for (const auto& [name, size_bytes] : chain_.segments)
    extended_.files.push_back({segments_folder + name.text(), size_bytes, name.checksum});
  if (last.header.beside_number == 0) return {};
  BV_ASSIGN(auto holder, read(std::min<std::size_t>(last.header.beside_number, chain_.segments.size()) - 1));
  extended_.beside = summaries_of(holder.body.beside);
  beside_ = std::move(holder.body.beside);
  return {};
}

result<chain_reader::decoded_segment> chain_reader::read(std::size_t place) const {
  const auto& name = chain_.segments.at(place).name;
  BV_ASSIGN(const auto file,
            read_small_file(folder_ + "/" + segments_folder + name.text(), segment_file_size_bytes_max));
  auto header = decode_segment_header(name, file);
  if (!header) {
    auto intact_until = base_.created_at;
    for (std::size_t i = 0; i < place; ++i)
      if (chain_.segments[i].name.is_cut) intact_until = chain_.segments[i].name.until;
    header.error().message += "; the files before it reach --until " + to_rfc3339(intact_until);
    return failure(header.error());
  }
  BV_ASSIGN(auto body, decode_segment_body(name, file, cipher_.get()));
  const auto is_foreign = [&](const stored_cursor& cursor) { return cursor.shard.value >= base_.shards.size(); };
  if (header->ends.size() != base_.shards.size() || std::ranges::any_of(body.cursors, is_foreign))
    return failure(damaged_segment(name, "has another number of shards than the base"));
  return decoded_segment{*std::move(header), std::move(body)};
}

result<void> chain_reader::write_files_beside(const std::string& folder) const {
  if (!beside_) return {};
  std::error_code ignored;  // a file that stays fails below
  for (const auto* files : {&base_.beside, &extended_.beside})
    for (const auto& file : *files) std::filesystem::remove(folder + "/" + file.name, ignored);
  for (const auto& file : *beside_) BV_TRY(write_file(folder + "/" + file.name, file.content, nullptr));
  return {};
}

result<void> chain_reader::apply(const std::string& copy, const backup_task& task, const batch_watcher& see) {
  if (copy.empty() || chain_.segments.empty()) return apply_segments(nullptr, task, see);
  store_options how;
  how.folder = copy;
  how.shards = static_cast<std::uint16_t>(base_.shards.size());
  how.seam = task.seam;
  how.cipher = cipher_;
  BV_ASSIGN(const auto log, log_db::open(how));
  // The files of a cluster's backup can have uncommitted batches beyond its end.
  log->begin();
  for (shard_id shard; shard.value < how.shards; shard = shard.next())
    if (const auto last = base_.shards[shard.value].last; last < log->bounds(shard).last)
      log->erase_from(shard, last.next());
  BV_TRY(log->write(false));
  BV_TRY(apply_segments(log.get(), task, see));
  BV_TRY(apply_cursors(*log));
  BV_TRY(log->flush());
  return write_files_beside(copy);
}

result<void> chain_reader::apply_segments(log_db* log, const backup_task& task, const batch_watcher& see) {
  std::vector<restored_shard> ends;
  ends.reserve(base_.shards.size());
  for (const auto& shard : base_.shards) ends.push_back({shard.last, shard.last_offset, shard.last_term});
  cuts_.clear();
  pace at(task);
  at.begin("segments", chain_.size_bytes());
  for (std::size_t place = 0; place < chain_.segments.size(); ++place) {
    const auto& [name, size_bytes] = chain_.segments[place];
    BV_TRY(at.take(size_bytes));
    BV_ASSIGN(const auto segment, read(place));
    if (log) log->begin();
    for (const auto& batch : segment.body.batches) {
      const auto reader = follow_batch(batch, ends);
      if (!reader) return failure(damaged_segment(name, "has a batch that is corrupt or does not continue the log"));
      see(batch.shard, *reader);
      if (log) log->put_batch(batch.shard, reader->index(), batch.data);
    }
    if (!std::ranges::equal(ends, segment.header.ends, {}, &restored_shard::last, &shard_position::last))
      return failure(damaged_segment(name, "does not end where its header says"));
    if (log) BV_TRY(log->write(false));
    if (!name.is_cut) continue;
    cuts_.push_back({place, segment.header.since, {}, segment.body.has_all_cursors});
    for (const auto& end : ends) cuts_.back().last.push_back(end.last);
  }
  at.end();
  return {};
}

result<void> chain_reader::apply_cursors(log_db& log) const {
  BV_ASSIGN(const auto replaced, log.cursors(is_deployment_cursor, "history/"));
  BV_ASSIGN(const auto latest, cursors_after(cuts_.size()));
  log.begin();
  // Some of them describe the node's own starts, so those of two nodes must not be mixed.
  for (const auto& cursor : replaced) log.erase_cursor(cursor.subscription, cursor.shard);
  for (const auto& [key, offset] : latest)
    if (is_deployment_cursor(key.first)) log.put_cursor(key.first, key.second, offset);
  // The cursor history lacks the time of the segments. Without this entry, it begins again at the next start.
  log.erase_cursor("history/since", shard_id{0});
  return log.write(false);
}

result<chain_reader::cursor_map> chain_reader::cursors_after(std::size_t count) const {
  auto first = count > 0 ? count - 1 : 0;
  while (first > 0 && !cuts_[first].has_all_cursors) --first;
  cursor_map cursors;
  for (auto i = first; i < count; ++i) {
    BV_ASSIGN(const auto segment, read(cuts_[i].segment));
    for (const auto& cursor : segment.body.cursors) cursors[{cursor.subscription, cursor.shard}] = cursor.offset;
  }
  return cursors;
}

result<std::vector<stored_cursor>> chain_reader::confirmed_cursors(log_db& log,
                                                                   const std::vector<restored_shard>& ends) {
  const auto is_restored = [&](const applied_cut& cut) {
    return std::ranges::equal(cut.last, ends, std::less_equal{}, {}, &restored_shard::last);
  };
  const auto next = std::ranges::find_if_not(cuts_, is_restored);
  const auto count = static_cast<std::size_t>(next - cuts_.begin());
  BV_ASSIGN(auto cursors, cursors_after(count));
  BV_ASSIGN(const auto dropped_from, first_beyond(log, ends));
  // After a long pause between two cuts, the earlier one would repeat commands whose IDs are no longer remembered.
  if (next != cuts_.end() && dropped_from && *dropped_from - next->since > subscriptions_set_back) {
    auto earlier = ends;
    BV_TRY(cut_before(log, earlier, *dropped_from - subscriptions_set_back));
    BV_ASSIGN(const auto later, cursors_after(count + 1));
    for (const auto& [key, offset] : later)
      cursors[key] = std::max(cursors[key], std::min(offset, earlier[key.second.value].last_offset));
  }
  std::vector<stored_cursor> confirmed;
  for (const auto& [key, offset] : cursors)
    if (!is_deployment_cursor(key.first)) confirmed.push_back({key.first, key.second, offset});
  return confirmed;
}

}  // namespace bv::storage
