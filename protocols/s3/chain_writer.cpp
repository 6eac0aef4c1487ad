#include "protocols/s3/chain_writer.hpp"

#include <algorithm>

#include "storage/backup/pace.hpp"

namespace bv::s3 {
namespace {

result<storage::chain_end> read_chain_end(archive& backups, const std::string& name,
                                          const storage::backup_manifest& base) {
  BV_ASSIGN(const auto chain, backups.read_chain(name, base));
  if (chain.gap) return storage::chain_ended("backup " + name + " is damaged: " + describe(*chain.gap));
  if (chain.segments.empty()) return storage::end_of_base(base);
  BV_ASSIGN(const auto file, backups.read_segment(name, chain.segments.back().name));
  auto end = storage::end_of_chain(chain, file);
  if (!end) return storage::chain_ended("backup " + name + " cannot be read: " + describe(end.error()));
  return end;
}

}  // namespace

result<chain_writer::open_chain> chain_writer::find(archive& backups, const std::stop_token& stop) {
  foreign_name_.clear();
  BV_ASSIGN(auto names, backups.names());
  std::ranges::reverse(names);
  names.resize(std::min(names.size(), chain_candidates_max));
  BV_ASSIGN(const auto now, source_.take_cut(stop));
  std::string foreign_name;
  for (const auto& name : names) {
    BV_ASSIGN(const auto base, backups.read_manifest(name));
    if (!base || base->epoch != now.epoch) continue;
    BV_ASSIGN(auto end, read_chain_end(backups, name, *base));
    BV_TRY(source_.take_cut(stop));  // another node may just have archived batches that this one lacks
    BV_ASSIGN(const bool is_own,
              base->shards.size() == now.last.size() ? storage::is_prefix_of(end, *source_.log) : result<bool>(false));
    if (!is_own) {
      if (foreign_name.empty()) foreign_name = name;
      continue;
    }
    if (base->chain->is_encrypted != (source_.cipher != nullptr))
      return storage::chain_ended("only one of this node and backup " + name + " is encrypted");
    foreign_name_ = std::move(foreign_name);
    return open_chain{name, now.epoch, storage::size_of(*base), std::move(end)};
  }
  return storage::chain_ended("there is no backup of this log since its last restore or promotion");
}

result<std::uint64_t> chain_writer::write(archive& backups, const storage::archive_cut& cut,
                                          const storage::backup_task& task) {
  if (cut.epoch != chain_->epoch) return storage::chain_ended("the log has a new epoch");
  // Segments without their base would look like a working backup to the node.
  BV_ASSIGN(const bool has_base, backups.has_manifest(chain_->name));
  if (!has_base) return storage::chain_ended("backup " + chain_->name + " was deleted");
  auto& end = chain_->end;
  storage::pace pace(task);
  pace.begin("upload", 0);
  std::uint64_t written_bytes = 0;
  for (bool is_at_cut = false; !is_at_cut;) {
    BV_ASSIGN(auto segment, storage::next_segment(source_, end, cut));
    if (!segment) break;
    BV_TRY(pace.take(segment->file.size()));
    BV_TRY(backups.put_segment(chain_->name, segment->name, segment->file));
    written_bytes += segment->file.size();
    is_at_cut = segment->name.is_cut;
    end = std::move(segment->end);
  }
  end.head.until = cut.time;
  BV_TRY(backups.put_head(chain_->name, end.head));
  return written_bytes + end.head.text().size();
}

result<increment> chain_writer::append(archive& backups, const storage::backup_task& task) {
  if (!chain_) {
    BV_ASSIGN(chain_, find(backups, task.stop));
  }
  BV_ASSIGN(const auto cut, source_.take_cut(task.stop));
  const auto written_bytes = write(backups, cut, task);
  if (written_bytes)
    return increment{chain_->name, chain_->end.head, chain_->end.header.ends, chain_->base_size_bytes, *written_bytes};
  if (written_bytes.error().code == "backup_chain_ended") forget();
  return failure(written_bytes.error());
}

}  // namespace bv::s3
