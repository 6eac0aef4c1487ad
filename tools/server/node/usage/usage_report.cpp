#include "tools/server/node/usage/usage_report.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <cmath>

namespace bv::tools {
namespace {

using usage_figures = std::map<std::string, std::uint64_t>;

// The prefixes of the names in a snapshot.
constexpr const char* folder_figure = "folder:";
constexpr const char* type_figure = "type:";
constexpr const char* read_model_figure = "model:";
constexpr const char* shard_figure = "shard:";

std::uint64_t figure_or_zero(const usage_figures& figures, const std::string& name) {
  const auto found = figures.find(name);
  return found == figures.end() ? 0 : found->second;
}

std::int64_t whole_seconds_of(duration time) { return std::chrono::duration_cast<std::chrono::seconds>(time).count(); }

class usage_reporter {
 public:
  usage_reporter(const usage_measurement& now, const std::optional<usage_baseline>& baseline)
      : now_(now), baseline_(baseline ? &*baseline : nullptr) {}

  /// `parts` gets what the directory holds beyond them as `otherBytes`.
  [[nodiscard]] boost::json::object folder(const std::string& name, const usage_figures& parts) const {
    auto other_bytes = figure_or_zero(now_.folder_bytes, name);
    auto entry = sized(folder_figure + name, figure_or_zero(now_.written_bytes, name));
    entry["bytes"] = other_bytes;
    for (const auto& [part, size_bytes] : parts) {
      entry[part] = size_bytes;
      other_bytes -= std::min(other_bytes, size_bytes);
    }
    if (!parts.empty()) entry["otherBytes"] = other_bytes;
    return entry;
  }

  [[nodiscard]] boost::json::object disk(const file_system_usage& usage) const {
    boost::json::object entry{{"sizeBytes", usage.size_bytes}, {"freeBytes", usage.free_bytes}};
    auto growth = usage.growth_bytes_per_day;
    // Over a shorter time, one flush would dominate the forecast.
    if (!growth && baseline_ && now_.time - baseline_->snapshot.time >= std::chrono::hours{1}) {
      growth = 0;
      for (const auto& [name, size_bytes] : now_.written_bytes) *growth += growth_of(folder_figure + name, size_bytes);
    }
    if (growth) entry["growthBytesPerDay"] = *growth;
    if (growth && *growth > 0) entry["daysUntilFull"] = usage.free_bytes / static_cast<std::uint64_t>(*growth);
    return entry;
  }

  [[nodiscard]] boost::json::array types(std::span<const runtime::retention_rule> rules) const {
    auto sizes = now_.log.type_bytes;
    for (const auto& rule : rules)
      if (!rule.built_in) sizes.emplace(rule.type, 0);
    if (baseline_ && baseline_->appended)
      for (const auto& appended : baseline_->appended->type_bytes) sizes.emplace(appended);
    auto entries = largest_first(type_figure, sizes);
    for (auto& value : entries) {
      auto& entry = value.as_object();
      const std::string type(entry.at("name").as_string());
      boost::json::array retention;
      for (const auto& rule : rules)
        if (rule.type == type) retention.push_back(describe_rule(rule));
      if (retention.empty() && baseline_ && baseline_->appended)
        entry["growthBytesPerDay"] =
            per_day(static_cast<double>(figure_or_zero(baseline_->appended->type_bytes, type)));
      entry["retention"] = std::move(retention);
    }
    return entries;
  }

  [[nodiscard]] boost::json::array largest_first(const char* prefix, const usage_figures& sizes) const {
    std::vector<std::pair<std::string, std::uint64_t>> sorted(sizes.begin(), sizes.end());
    std::ranges::stable_sort(sorted, [](const auto& left, const auto& right) { return left.second > right.second; });
    boost::json::array entries;
    for (const auto& [name, size_bytes] : sorted) {
      auto entry = sized(prefix + name, size_bytes);
      entry["name"] = name;
      entries.push_back(std::move(entry));
    }
    return entries;
  }

 private:
  static boost::json::object describe_rule(const runtime::retention_rule& rule) {
    boost::json::object entry{{"keepSeconds", whole_seconds_of(rule.keep)}};
    if (!rule.name.empty()) entry["name"] = rule.name;
    if (rule.size_bytes_max > 0) entry["bytesPerShardMax"] = rule.size_bytes_max;
    return entry;
  }

  [[nodiscard]] std::int64_t per_day(double added_bytes) const {
    const std::chrono::duration<double, std::chrono::days::period> period = now_.time - baseline_->snapshot.time;
    return std::llround(added_bytes / period.count());
  }

  [[nodiscard]] std::int64_t growth_of(const std::string& figure, std::uint64_t size_bytes) const {
    const auto before = figure_or_zero(baseline_->snapshot.figures, figure);
    return per_day(static_cast<double>(size_bytes) - static_cast<double>(before));
  }

  [[nodiscard]] boost::json::object sized(const std::string& figure, std::uint64_t size_bytes) const {
    boost::json::object entry{{"bytes", size_bytes}};
    if (baseline_) entry["growthBytesPerDay"] = growth_of(figure, size_bytes);
    return entry;
  }

  const usage_measurement& now_;
  const usage_baseline* const baseline_;  ///< null: growth is not known
};

}  // namespace

std::map<std::string, std::uint64_t> usage_measurement::read_model_bytes() const {
  usage_figures sizes;
  // A read model's tables are called NAME.GENERATION.
  for (const auto& [table, size_bytes] : files.table_bytes)
    if (const auto dot = table.rfind('.'); dot != std::string::npos) sizes[table.substr(0, dot)] += size_bytes;
  return sizes;
}

usage_snapshot usage_measurement::snapshot() const {
  usage_snapshot taken{time, {}};
  const auto add = [&](const char* prefix, const usage_figures& figures) {
    for (const auto& [name, figure] : figures)
      if (figure > 0) taken.figures[prefix + name] = figure;
  };
  add(folder_figure, written_bytes);
  add(type_figure, log.type_bytes);
  add(read_model_figure, read_model_bytes());
  for (const auto& span : spans) add(shard_figure, {{std::to_string(span.shard.value), span.last.value}});
  return taken;
}

std::vector<storage::log_span> usage_measurement::spans_since(const usage_snapshot& earlier) const {
  auto appended = spans;
  for (auto& span : appended) {
    const storage::log_index last{figure_or_zero(earlier.figures, shard_figure + std::to_string(span.shard.value))};
    span.after = std::max(span.after, last);
  }
  return appended;
}

boost::json::object usage_report(const usage_measurement& now, const std::optional<usage_baseline>& baseline,
                                 const file_system_usage& disk, std::span<const runtime::retention_rule> rules) {
  const usage_reporter reporter(now, baseline);
  const auto& files = now.files;
  boost::json::object report{{"measuredAt", to_rfc3339(now.time)}};
  if (baseline) report["growthPeriodSeconds"] = whole_seconds_of(now.time - baseline->snapshot.time);
  report["dataFormat"] = files.data_format;
  report["disk"] = reporter.disk(disk);
  report["log"] = reporter.folder("log", {{"batchBytes", files.batch_bytes},
                                          {"cursorBytes", files.cursor_bytes},
                                          {"unreclaimedBytes", files.unreclaimed_bytes}});
  report["derived"] =
      reporter.folder("derived", {{"readModelBytes", files.all_tables_bytes}, {"entityBytes", files.entity_bytes}});
  report["other"] = reporter.folder("other", {});
  report["sample"] = boost::json::object{{"isEstimate", now.log.is_estimate},
                                         {"reads", now.log.reads},
                                         {"failedReads", now.log.failed_reads},
                                         {"untypedBytes", now.log.other_bytes}};
  report["types"] = reporter.types(rules);
  report["readModels"] = reporter.largest_first(read_model_figure, now.read_model_bytes());
  return report;
}

}  // namespace bv::tools
