#include "tools/server/node/telemetry/background_meter.hpp"

#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "protocols/cluster/certificates/certificate_facts.hpp"
#include "tools/server/node/config/region_settings.hpp"
#include "tools/server/node/telemetry/process_meter.hpp"

namespace bv::tools {

std::optional<timestamp> oldest_event::find() {
  std::optional<timestamp> oldest;
  for (std::uint16_t i = 0; i < events_.shard_count(); ++i) {
    auto& shard = shards_[i];
    look(storage::shard_id{i}, shard);
    if (shard.at) oldest = std::min(oldest.value_or(*shard.at), *shard.at);
  }
  return oldest;
}

void oldest_event::look(storage::shard_id shard, beginning& of) {
  if (!events_.holds(shard)) return void(of = {});
  const auto bounds = journal_.bounds(shard);
  if (!bounds.sound) return;
  of.before = std::max(of.before, storage::event_offset{bounds.first_offset.value - 1});
  for (int pages = 0; pages < pages_max; ++pages) {
    if (events_.end(shard) <= of.before) return of.at.reset();
    const auto page = events_.read(shard, of.before, pages == 0 ? 1 : page_bytes);
    if (!page) return;
    if (!page->events.empty()) {
      of = {storage::event_offset{page->events.front().offset.value - 1}, page->events.front().at};
      return;
    }
    of.before = std::max(of.before, page->through);
  }
}

std::map<std::string, std::uint64_t> measure_folder(const std::string& folder) {
  constexpr std::uint64_t block_bytes = 512;  // stat(2): of st_blocks, whatever the file system's own are
  std::map<std::string, std::uint64_t> sizes{{"log", 0}, {"derived", 0}, {"other", 0}};
  std::set<std::pair<dev_t, ino_t>> seen;  // of those with several names, as a backup gives them
  std::uint64_t* part = nullptr;
  std::error_code failed;
  // Files come and go meanwhile: who is gone takes no room.
  for (std::filesystem::recursive_directory_iterator
           one(folder, std::filesystem::directory_options::skip_permission_denied, failed),
       end;
       !failed && one != end; one.increment(failed)) {
    if (one.depth() == 0) {
      const auto known = sizes.find(one->path().filename().string());
      part = &(known == sizes.end() ? sizes["other"] : known->second);
    }
    struct stat file {};
    if (::lstat(one->path().c_str(), &file) != 0) continue;
    if (file.st_nlink > 1 && !S_ISDIR(file.st_mode) && !seen.emplace(file.st_dev, file.st_ino).second) continue;
    *part += static_cast<std::uint64_t>(file.st_blocks) * block_bytes;
  }
  return sizes;
}

std::map<std::string, std::string> certificates_of(const node_config& config, const program& of) {
  std::map<std::string, std::string> files{{"cluster", config.cluster.certificate},
                                           {"cluster_authority", config.cluster.authority}};
  if (const auto& region = config.of<region_settings>(); region.wanted())
    files.insert({{"region", region.certificate}, {"region_authority", region.authority}});
  for (const auto& one : *of.protocols)
    if (one.certificate) files[one.name] = one.certificate(config.others);
  return files;
}

background_meter::background_meter(std::string data_dir, std::map<std::string, std::string> certificates,
                                   oldest_event oldest)
    : process_start_(process_start()),
      data_dir_(std::move(data_dir)),
      certificates_(std::move(certificates)),
      oldest_(std::move(oldest)),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

std::optional<background_readings> background_meter::read() const {
  const std::lock_guard lock(mutex_);
  return seen_;
}

void background_meter::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    auto seen = look(read().value_or(background_readings{}));
    std::unique_lock lock(mutex_);
    seen_ = std::move(seen);
    stopped_.wait_for(lock, stop, between_looks, [] { return false; });
  }
}

background_readings background_meter::look(background_readings seen) {
  seen.process_start = process_start_;
  seen.open_files = count_open_files();
  struct statvfs disk {};
  if (::statvfs(data_dir_.c_str(), &disk) == 0) {
    seen.disk_bytes = std::uint64_t{disk.f_blocks} * disk.f_frsize;
    seen.disk_free_bytes = std::uint64_t{disk.f_bavail} * disk.f_frsize;
  }
  seen.folder_bytes = measure_folder(data_dir_);
  seen.oldest_event = oldest_.find();
  // A file that is no good is not taken up: what was read before is what the node uses.
  for (const auto& [name, file] : certificates_) {
    if (file.empty()) continue;
    if (const auto facts = cluster::read_certificate_facts(file); facts && !facts->empty())
      seen.certificates_end[name] =
          std::ranges::min_element(*facts, {}, &cluster::certificate_facts::not_after)->not_after;
  }
  return seen;
}

}  // namespace bv::tools
