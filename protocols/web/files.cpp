#include "protocols/web/files.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>

namespace bv::web {
namespace {

namespace fs = std::filesystem;

/// All of it is held in memory. A folder beyond these is most likely the wrong one.
constexpr std::size_t files_max = 4096, all_size_bytes_max = std::size_t{64} << 20;

auto unusable(const std::string& folder, const std::string& why) {
  return failure(error_kind::invalid, "web_folder_unusable", "[web] folder " + folder + ": " + why);
}

http::document document_of(const std::string& name, http::document made) {
  made.media_type = http::media_type_of(name);
  // Their names have a hash of what is in them.
  if (name.starts_with("assets/")) made.cache_control = "public, max-age=31536000, immutable";
  return made;
}

}  // namespace

files unpack(const std::vector<http::packed_asset>& built_in) {
  files all;
  for (const auto& one : built_in) {
    const std::string name(one.name);
    all.emplace(name, document_of(name, http::make_packed_document({}, std::string(one.gzip))));
  }
  return all;
}

result<files> read_files(const std::string& folder) {
  files all;
  std::size_t size_bytes = 0;
  std::error_code wrong;
  for (fs::recursive_directory_iterator at(folder, wrong), end; !wrong && at != end; at.increment(wrong)) {
    if (at->path().filename().string().starts_with('.')) {
      at.disable_recursion_pending();
      continue;
    }
    if (!at->is_regular_file(wrong)) continue;
    const auto name = at->path().lexically_relative(folder).generic_string();
    size_bytes += at->file_size(wrong);
    if (all.size() == files_max || size_bytes > all_size_bytes_max)
      return unusable(folder, "it has more than 4,096 files or 64 MiB; specify the build output, not the sources");
    std::ifstream in(at->path(), std::ios::binary);
    if (!in) return unusable(folder, name + " can't be read");
    all.emplace(name, document_of(name, http::make_document({}, {std::istreambuf_iterator<char>(in), {}})));
  }
  if (wrong) return unusable(folder, wrong.message());
  return all;
}

}  // namespace bv::web
