#include "tools/server/node/telemetry/metrics_page.hpp"

#include <fmt/format.h>
#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <limits>
#include <map>
#include <sstream>

namespace bv::tools {

using prometheus::ClientMetric;
using prometheus::MetricType;

namespace {

/// What follows a bucket's value in OpenMetrics; empty if it has no exemplar.
std::string exemplar_suffix(const runtime::exemplar& latest, double unit) {
  if (latest.at.ns == 0) return {};
  const auto at_ms = latest.at.ns / 1'000'000;
  return fmt::format(" # {{trace_id=\"{}\"}} {:.9g} {}.{:03}",
                     std::string_view(latest.trace_id.data(), latest.trace_id.size()),
                     static_cast<double>(latest.value) * unit, at_ms / 1000, at_ms % 1000);
}

/// In OpenMetrics, `_total` is a suffix of a counter's samples and no part of its family's name.
std::string openmetrics_header(const prometheus::MetricFamily& family) {
  constexpr std::string_view counter_suffix = "_total";
  std::string_view name = family.name, type = family.type == MetricType::Histogram ? "histogram" : "gauge";
  if (family.type == MetricType::Counter) {
    const bool has_suffix = name.ends_with(counter_suffix);
    if (has_suffix) name.remove_suffix(counter_suffix.size());
    type = has_suffix ? "counter" : "unknown";
  }
  std::string help;
  for (const char c : family.help) {
    if (c == '"' || c == '\\' || c == '\n') help += '\\';
    help += c == '\n' ? 'n' : c;
  }
  return fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, help, type);
}

}  // namespace

struct metrics_page::parts {
  std::vector<prometheus::MetricFamily> families;
  std::map<std::string, std::vector<std::string>> exemplars;  ///< the exemplar_suffix() of each bucket, by family

  std::vector<ClientMetric>& add(std::string name, std::string help, MetricType type) {
    if (!name.starts_with("process_")) name.insert(0, "bv_");
    families.push_back({std::move(name), std::move(help), type, {}});
    return families.back().metric;
  }

  void add_labelled(std::string name, std::string help, MetricType type, const std::string& label,
                    const labelled& values) {
    auto& metrics = add(std::move(name), std::move(help), type);
    for (const auto& [label_value, value] : values) {
      ClientMetric one;
      if (!label.empty()) one.label.push_back({label, label_value});
      (type == MetricType::Counter ? one.counter.value : one.gauge.value) = value;
      metrics.push_back(std::move(one));
    }
  }
};

metrics_page::metrics_page() : parts_(std::make_unique<parts>()) {}
metrics_page::~metrics_page() = default;

void metrics_page::counter(std::string name, std::string help, double value) {
  parts_->add_labelled(std::move(name), std::move(help), MetricType::Counter, "", {{"", value}});
}

void metrics_page::gauge(std::string name, std::string help, double value) {
  parts_->add_labelled(std::move(name), std::move(help), MetricType::Gauge, "", {{"", value}});
}

void metrics_page::counters(std::string name, std::string help, const std::string& label, const labelled& values) {
  parts_->add_labelled(std::move(name), std::move(help), MetricType::Counter, label, values);
}

void metrics_page::gauges(std::string name, std::string help, const std::string& label, const labelled& values) {
  parts_->add_labelled(std::move(name), std::move(help), MetricType::Gauge, label, values);
}

void metrics_page::info(std::string name, std::string help,
                        const std::vector<std::pair<std::string, std::string>>& labels) {
  ClientMetric one;
  for (const auto& [label, value] : labels) one.label.push_back({label, value});
  one.gauge.value = 1;
  parts_->add(std::move(name), std::move(help), MetricType::Gauge).push_back(std::move(one));
}

void metrics_page::histogram(std::string name, std::string help, const runtime::histogram::view& seen, double unit) {
  ClientMetric one;
  one.histogram.sample_count = seen.count;
  one.histogram.sample_sum = static_cast<double>(seen.sum) * unit;
  std::uint64_t so_far = 0;
  for (std::size_t bucket = 0; bucket < seen.buckets.size(); ++bucket) {
    so_far += seen.buckets[bucket];
    const bool last = bucket + 1 == seen.buckets.size();
    const double bound = last ? std::numeric_limits<double>::infinity()
                              : static_cast<double>(runtime::histogram::upper_bound(bucket)) * unit;
    one.histogram.bucket.push_back({so_far, bound});
  }
  parts_->add(std::move(name), std::move(help), MetricType::Histogram).push_back(std::move(one));
  auto& suffixes = parts_->exemplars[parts_->families.back().name];
  for (const auto& latest : seen.exemplars) suffixes.push_back(exemplar_suffix(latest, unit));
}

std::string metrics_page::text() const {
  std::ostringstream out;
  prometheus::TextSerializer().Serialize(out, parts_->families);
  return out.str();
}

// The samples come from the same serializer as those of text(). Prometheus 2 compares the label `le` as text, so a series
// would end if the formats spelled a number differently.
std::string metrics_page::openmetrics_text() const {
  std::string page;
  for (const auto& family : parts_->families) {
    page += openmetrics_header(family);
    std::stringstream samples;
    prometheus::TextSerializer().Serialize(samples, {family});
    const auto bucket_name = family.name + "_bucket{";
    std::size_t bucket = 0;
    for (std::string line; std::getline(samples, line);) {
      if (line.empty() || line.starts_with('#')) continue;
      page += line;
      if (line.starts_with(bucket_name)) page += parts_->exemplars.at(family.name).at(bucket++);
      page += '\n';
    }
  }
  return page + "# EOF\n";
}

}  // namespace bv::tools
