#include "tools/server/node/usage/usage_history.hpp"

#include <chrono>
#include <fstream>
#include <sstream>
#include <vector>

#include "protocols/cluster/certificates/whole_file.hpp"

namespace bv::tools {
namespace {

constexpr const char* usage_history_file = "/usage-history";
constexpr std::chrono::hours usage_snapshot_interval{6};
constexpr std::chrono::days usage_snapshot_age_max{7};

bool is_snapshot_due(const std::vector<usage_snapshot>& snapshots, timestamp time) {
  return snapshots.empty() || time >= snapshots.back().time + usage_snapshot_interval;
}

/// A time, and then pairs of a name and a number.
std::optional<usage_snapshot> parse_usage_snapshot(const std::string& line) {
  std::istringstream words(line);
  std::string word;
  words >> word;
  const auto time = parse_rfc3339(word);
  if (!time) return std::nullopt;
  usage_snapshot snapshot{*time, {}};
  for (std::int64_t figure = 0; words >> word;) {
    if (!(words >> figure) || figure < 0) return std::nullopt;
    snapshot.figures[word] = static_cast<std::uint64_t>(figure);
  }
  if (snapshot.figures.empty()) return std::nullopt;
  return snapshot;
}

std::vector<usage_snapshot> read_usage_snapshots(const std::string& data_dir, timestamp now) {
  std::vector<usage_snapshot> snapshots;
  std::ifstream file(data_dir + usage_history_file);
  for (std::string line; std::getline(file, line);) {
    auto snapshot = parse_usage_snapshot(line);
    if (snapshot && snapshot->time <= now && snapshot->time >= now - usage_snapshot_age_max &&
        is_snapshot_due(snapshots, snapshot->time))
      snapshots.push_back(*std::move(snapshot));
  }
  return snapshots;
}

}  // namespace

std::optional<usage_snapshot> read_usage_baseline(const std::string& data_dir, timestamp now) {
  auto snapshots = read_usage_snapshots(data_dir, now);
  if (snapshots.empty()) return std::nullopt;
  return std::move(snapshots.front());
}

void record_usage(const std::string& data_dir, const usage_snapshot& snapshot) {
  auto snapshots = read_usage_snapshots(data_dir, snapshot.time);
  if (!is_snapshot_due(snapshots, snapshot.time)) return;
  snapshots.push_back(snapshot);
  std::string text;
  for (const auto& [time, figures] : snapshots) {
    text += to_rfc3339(time);
    for (const auto& [name, figure] : figures) text.append(" ").append(name).append(" ").append(std::to_string(figure));
    text += "\n";
  }
  static_cast<void>(cluster::write_whole_file(data_dir + usage_history_file, text, 0644, cluster::existing::replace));
}

void forget_usage(const std::string& data_dir) { cluster::remove_for_good(data_dir + usage_history_file); }

}  // namespace bv::tools
