#pragma once

#include <string>
#include <utility>
#include <vector>

#include "runtime/metrics.hpp"

namespace bv::edge {

/// Where a protocol tells what it has counted, for /metrics. Names begin with the protocol's, and have no prefix `bv_`: all get it.
class metrics {
 public:
  using labelled = std::vector<std::pair<std::string, double>>;  ///< value of the label, value of the metric

  virtual ~metrics() = default;
  virtual void counter(std::string name, std::string help, double value) = 0;
  virtual void gauge(std::string name, std::string help, double value) = 0;
  /// One metric for each value of a label.
  virtual void counters(std::string name, std::string help, const std::string& label, const labelled& values) = 0;
  virtual void gauges(std::string name, std::string help, const std::string& label, const labelled& values) = 0;
  /// `unit` is what an observation of 1 is in the base unit: 1e-6 for microseconds shown in seconds.
  virtual void histogram(std::string name, std::string help, const runtime::histogram::view& seen, double unit) = 0;
};

}  // namespace bv::edge
