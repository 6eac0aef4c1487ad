#include "tools/server/node/usage/usage_meter.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <filesystem>
#include <utility>

#include "tools/server/node/doctor/history.hpp"
#include "tools/server/node/operations/bad_arguments.hpp"
#include "tools/server/node/telemetry/background_meter.hpp"

namespace bv::tools {
namespace {

constexpr std::chrono::hours usage_update_interval{1};
constexpr std::chrono::minutes recent_usage_age_max{1};
constexpr std::chrono::minutes growth_period_min{1};
/// A slow disk gives a smaller sample, not a longer wait.
constexpr std::chrono::seconds log_sample_time_max{3};

/// By the parts of measure_folder(). A file that is removed meanwhile counts as empty.
std::map<std::string, std::uint64_t> written_bytes_in(const std::string& data_dir) {
  namespace fs = std::filesystem;
  std::map<std::string, std::uint64_t> sizes{{"log", 0}, {"derived", 0}, {"other", 0}};
  std::string part;
  std::error_code failed, is_no_file;
  for (fs::recursive_directory_iterator entry(data_dir, fs::directory_options::skip_permission_denied, failed), end;
       !failed && entry != end; entry.increment(failed)) {
    if (entry.depth() == 0) part = sizes.contains(entry->path().filename()) ? entry->path().filename() : "other";
    if (const auto size_bytes = entry->file_size(is_no_file); !is_no_file) sizes[part] += size_bytes;
  }
  return sizes;
}

class usage_operation final : public admin::operation {
 public:
  explicit usage_operation(usage_meter& meter) : meter_(meter) {}

  std::string_view name() const override { return "usage"; }
  bool alone() const override { return false; }

  result<boost::json::object> run(const boost::json::object& arguments, const admin::running& /*running*/) override {
    if (!arguments.empty()) return bad_arguments("expected no arguments", std::string(arguments.begin()->key()));
    return meter_.report(duration{});
  }

 private:
  usage_meter& meter_;
};

}  // namespace

usage_meter::usage_meter(storage::store& store, std::uint16_t shards, std::string data_dir,
                         std::vector<runtime::retention_rule> rules, const runtime::clock& time)
    : store_(store), shards_(shards), data_dir_(std::move(data_dir)), rules_(std::move(rules)), time_(time) {}

result<boost::json::object> usage_meter::report(duration age_max) {
  const std::lock_guard lock(measuring_);
  if (!is_younger(latest().get(), age_max)) BV_TRY(measure());
  file_system_usage disk{.growth_bytes_per_day =
                             doctor::growth_bytes_per_day(doctor::read_disk_history(data_dir_, time_.now()))};
  std::error_code unknown;
  if (const auto space = std::filesystem::space(data_dir_, unknown); !unknown) {
    disk.size_bytes = space.capacity;
    disk.free_bytes = space.available;
  }
  return usage_report(*latest(), baseline_, disk, rules_);
}

result<std::string> usage_meter::recent_report() {
  BV_ASSIGN(const auto recent, report(recent_usage_age_max));
  return boost::json::serialize(recent);
}

void usage_meter::update() {
  const std::lock_guard lock(measuring_);
  const auto last = latest();
  if (is_younger(last.get(), usage_update_interval)) return;
  const auto last_index = &storage::log_span::last;
  const bool is_unchanged = last && std::ranges::equal(last->spans, whole_log(), {}, last_index, last_index) &&
                            last->written_bytes.at("log") == written_bytes_in(data_dir_).at("log");
  if (is_unchanged) return record_usage(data_dir_, {time_.now(), last->snapshot().figures});
  static_cast<void>(measure());  // a request for the report shows the error
}

void usage_meter::add_metrics(edge::metrics& page) const {
  const auto last = latest();
  if (!last) return;
  const auto labelled = [](const std::map<std::string, std::uint64_t>& sizes) {
    edge::metrics::labelled values;
    for (const auto& [name, size_bytes] : sizes) values.emplace_back(name, static_cast<double>(size_bytes));
    return values;
  };
  page.gauges("log_type_bytes", "Estimated size of an aggregate type's records in the log, before compression.", "type",
              labelled(last->log.type_bytes));
  page.gauges("read_model_bytes", "Estimated size of a read model.", "name", labelled(last->read_model_bytes()));
}

std::vector<storage::log_span> usage_meter::whole_log() const {
  std::vector<storage::log_span> spans;
  for (std::uint16_t number = 0; number < shards_; ++number) {
    const storage::shard_id shard{number};
    const auto bounds = store_.log->bounds(shard);
    spans.push_back({shard, storage::log_index{bounds.first.value - 1}, bounds.last});
  }
  return spans;
}

storage::log_sample usage_meter::sample(std::span<const storage::log_span> spans) const {
  const auto deadline = std::chrono::steady_clock::now() + log_sample_time_max;
  const auto read = [this](storage::shard_id shard, storage::log_index index) {
    return store_.log->read(shard, index, 1);
  };
  return storage::sample_log(read, spans,
                             {.is_cancelled = [&] { return std::chrono::steady_clock::now() > deadline; }});
}

std::shared_ptr<const usage_measurement> usage_meter::latest() const {
  const std::lock_guard lock(latest_mutex_);
  return latest_;
}

bool usage_meter::is_younger(const usage_measurement* measurement, duration age_max) const {
  const auto now = time_.now();
  return measurement && measurement->time <= now && now - measurement->time < age_max;
}

result<void> usage_meter::measure() {
  auto measured = std::make_shared<usage_measurement>();
  measured->time = time_.now();
  measured->folder_bytes = measure_folder(data_dir_);
  measured->written_bytes = written_bytes_in(data_dir_);
  BV_ASSIGN(measured->files, storage::measure_store(store_));
  measured->spans = whole_log();
  measured->log = sample(measured->spans);

  baseline_.reset();
  if (auto oldest = read_usage_baseline(data_dir_, measured->time);
      oldest && measured->time - oldest->time >= growth_period_min) {
    baseline_ = usage_baseline{*std::move(oldest)};
    if (measured->log.is_estimate) baseline_->appended = sample(measured->spans_since(baseline_->snapshot));
  }
  record_usage(data_dir_, measured->snapshot());
  const std::lock_guard lock(latest_mutex_);
  latest_ = std::move(measured);
  return {};
}

std::unique_ptr<admin::operation> make_usage_operation(usage_meter& meter) {
  return std::make_unique<usage_operation>(meter);
}

}  // namespace bv::tools
