// Copies of a node's disk, and the deletion of its files.
#include <filesystem>
#include <fstream>
#include <sstream>

#include "sim/world/node_disk.hpp"

namespace bv::sim {
namespace {

std::map<std::string, bytes> read_directory_tree(const std::string& folder) {
  std::map<std::string, bytes> files;
  std::error_code problem;
  for (std::filesystem::recursive_directory_iterator entry(folder, problem), end; !problem && entry != end;
       entry.increment(problem)) {
    if (!entry->is_regular_file(problem)) continue;
    std::ostringstream content;
    content << std::ifstream(entry->path(), std::ios::binary).rdbuf();
    files.emplace(entry->path().lexically_relative(folder).string(), content.str());
  }
  return files;
}

}  // namespace

result<disk_image> node_disk::copy() const {
  disk_image image{.memory = std::make_shared<storage::memory_disk>(chosen_.shards), .cursor_keys = cursor_keys_};
  if (memory_) image.memory->copy_from(*memory_);
  if (chosen_.tier == storage_tier::memory) return image;
  // RocksDB's background threads may change the files meanwhile.
  constexpr int readings_max = 100;
  for (int reading = 0; reading < readings_max; ++reading) {
    auto files = read_directory_tree(chosen_.folder);
    if (files == image.files) return image;
    image.files = std::move(files);
  }
  return failure(error_kind::unavailable, "disk_failed", "the files keep changing", chosen_.folder);
}

result<void> node_disk::put_back(const disk_image& image) {
  BV_TRY(replace(nullptr));
  memory_.emplace(chosen_.shards).copy_from(*image.memory);
  cursor_keys_ = image.cursor_keys;
  for (const auto& [name, content] : image.files) {
    const auto path = std::filesystem::path(chosen_.folder) / name;
    std::error_code problem;
    std::filesystem::create_directories(path.parent_path(), problem);
    if (std::ofstream file(path, std::ios::binary); !(file << content << std::flush))
      return failure(error_kind::unavailable, "disk_failed", "cannot write the file", path.string());
  }
  return {};
}

result<void> node_disk::delete_log_files(bool only_wal) {
  BV_ASSIGN(auto image, copy());
  std::erase_if(image.files, [only_wal](const auto& file) {
    return file.first.starts_with("log/") && (!only_wal || file.first.ends_with(".log"));
  });
  return put_back(image);
}

}  // namespace bv::sim
