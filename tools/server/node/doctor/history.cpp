#include "tools/server/node/doctor/history.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>

#include "base/assert.hpp"
#include "protocols/cluster/certificates/whole_file.hpp"

namespace bv::tools::doctor {
namespace {

constexpr const char* last_backup_file = "/last-backup";
constexpr const char* disk_history_file = "/disk-history";
constexpr std::chrono::hours sample_interval{1};
constexpr std::chrono::days sample_age_max{7};
constexpr std::size_t samples_min = 7;

void write_if_possible(const std::string& path, const std::string& text) {
  static_cast<void>(cluster::write_whole_file(path, text, 0644, cluster::existing::replace));
}

bool is_sample_due(const std::vector<disk_sample>& samples, timestamp time) {
  return samples.empty() || time >= samples.back().time + sample_interval;
}

}  // namespace

void record_backup(const std::string& data_dir, timestamp created_at) {
  write_if_possible(data_dir + last_backup_file, to_rfc3339(created_at) + "\n");
}

timestamp read_last_backup(const std::string& data_dir) {
  std::string text;
  std::ifstream(data_dir + last_backup_file) >> text;
  return parse_rfc3339(text).value_or(timestamp{});
}

std::vector<disk_sample> read_disk_history(const std::string& data_dir, timestamp now) {
  std::vector<disk_sample> samples;
  std::ifstream file(data_dir + disk_history_file);
  std::string text;
  for (std::int64_t used_bytes = 0; file >> text >> used_bytes;) {
    const auto time = parse_rfc3339(text);
    if (time && *time <= now && *time >= now - sample_age_max && used_bytes >= 0 && is_sample_due(samples, *time))
      samples.push_back({*time, used_bytes});
  }
  return samples;
}

void record_disk_use(const std::string& data_dir, timestamp now) {
  auto samples = read_disk_history(data_dir, now);
  std::error_code unknown;
  const auto space = std::filesystem::space(data_dir, unknown);
  if (unknown || !is_sample_due(samples, now)) return;
  samples.push_back({now, static_cast<std::int64_t>(space.capacity - space.free)});
  std::string text;
  for (const auto& [time, used_bytes] : samples) text += to_rfc3339(time) + " " + std::to_string(used_bytes) + "\n";
  write_if_possible(data_dir + disk_history_file, text);
}

void forget_disk_use(const std::string& data_dir) { cluster::remove_for_good(data_dir + disk_history_file); }

std::optional<std::int64_t> growth_bytes_per_day(const std::vector<disk_sample>& samples) {
  if (samples.size() < samples_min) return std::nullopt;
  std::vector<double> slopes;
  for (auto later = samples.begin(); later != samples.end(); ++later)
    for (auto earlier = samples.begin(); earlier != later; ++earlier) {
      BV_ASSERT(earlier->time < later->time, "the times of disk samples must ascend");
      const std::chrono::duration<double, std::chrono::days::period> elapsed = later->time - earlier->time;
      slopes.push_back(static_cast<double>(later->used_bytes - earlier->used_bytes) / elapsed.count());
    }
  std::ranges::sort(slopes);
  return std::llround(slopes[slopes.size() / 2]);
}

}  // namespace bv::tools::doctor
