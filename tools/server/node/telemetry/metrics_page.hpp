#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/edge/metrics.hpp"
#include "runtime/metrics.hpp"

namespace bv::tools {

/// Collects what /metrics shows and writes it as Prometheus text. Names are without the prefix `bv_`, which all get but
/// `process_…`: those are the same in every program.
class metrics_page final : public edge::metrics {
 public:
  static constexpr std::string_view content_type = "text/plain; version=0.0.4; charset=utf-8";

  metrics_page();
  ~metrics_page() override;

  void counter(std::string name, std::string help, double value) override;
  void gauge(std::string name, std::string help, double value) override;
  void counters(std::string name, std::string help, const std::string& label, const labelled& values) override;
  void gauges(std::string name, std::string help, const std::string& label, const labelled& values) override;
  /// A 1 whose labels say something.
  void info(std::string name, std::string help, const std::vector<std::pair<std::string, std::string>>& labels);
  void histogram(std::string name, std::string help, const runtime::histogram::view& seen, double unit) override;

  [[nodiscard]] std::string text() const;
  /// The same samples in OpenMetrics 1.0, with the exemplars of histograms.
  [[nodiscard]] std::string openmetrics_text() const;

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::tools
