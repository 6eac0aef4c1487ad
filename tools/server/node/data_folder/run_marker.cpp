#include "tools/server/node/data_folder/run_marker.hpp"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <system_error>

#include "protocols/cluster/certificates/whole_file.hpp"

namespace bv::tools {
namespace {

namespace fs = std::filesystem;
using file_time = fs::file_time_type;

constexpr std::size_t strangers_told_max = 3;

std::string marker_of(const std::string& data_dir) { return data_dir + "/running"; }

/// Where something is written whenever anything happens.
file_time last_write_in(const fs::path& folder, file_time latest) {
  std::error_code code;
  for (fs::directory_iterator at(folder, code), end; !code && at != end; at.increment(code)) {
    std::error_code gone;
    if (const auto written = at->last_write_time(gone); !gone) latest = std::max(latest, written);
  }
  return latest;
}

timestamp to_timestamp(file_time at) {
  const auto since_epoch = std::chrono::file_clock::to_sys(at).time_since_epoch();
  return {std::chrono::duration_cast<std::chrono::nanoseconds>(since_epoch).count()};
}

/// Each mount point of some file systems has one, and a volume's tools leave hidden files. An embedded node
/// stores its Lua aggregates before its first start.
bool is_furniture(const std::string& name) {
  return name == "lost+found" || name == "aggregates" || name.starts_with('.');
}

}  // namespace

found_folder look_at_folder(const std::string& data_dir) {
  found_folder found;
  std::error_code code;
  if (const auto marked = fs::last_write_time(marker_of(data_dir), code); !code)
    found.killed_after = to_timestamp(last_write_in(fs::path(data_dir) / "log", marked));
  if (fs::exists(fs::path(data_dir) / "log", code)) return found;
  for (fs::directory_iterator at(data_dir, code), end;
       !code && at != end && found.strangers.size() < strangers_told_max; at.increment(code))
    if (auto name = at->path().filename().string(); !is_furniture(name)) found.strangers.push_back(std::move(name));
  std::ranges::sort(found.strangers);
  return found;
}

run_marker::run_marker(const std::string& data_dir, const found_folder& before, logger& log)
    : file_(marker_of(data_dir)) {
  if (before.killed_after)
    log.write(log_level::warning, "node", "the last run did not end cleanly",
              {{"last_wrote", to_rfc3339(*before.killed_after)}});
  if (!before.strangers.empty()) {
    std::string names;
    for (const auto& name : before.strangers) names += (names.empty() ? "" : ", ") + name;
    log.write(log_level::warning, "node",
              "the data directory has no node data but contains other files; check [node] data_dir",
              {{"data_dir", data_dir}, {"files", names}});
  }
  const auto text = "A node is running on this directory: process " + std::to_string(::getpid()) +
                    ". If not, it was killed, and the next start will report that.\n";
  if (const auto written = cluster::write_whole_file(file_, text, 0644, cluster::existing::replace); !written)
    log.write(log_level::warning, "node", "cannot write the run marker; an unclean shutdown will not be detected",
              {{"reason", describe(written.error())}});
}

run_marker::~run_marker() { cluster::remove_for_good(file_); }

}  // namespace bv::tools
