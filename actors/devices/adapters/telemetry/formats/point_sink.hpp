#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <string_view>

namespace bv::telemetry {

struct reading {
  timestamp at;
  bool has_time = false;  ///< otherwise `at` is the arrival of the payload
  double value = 0;
  std::string_view exact = {};  ///< see exact_value.hpp
};

/// Receives what a parser reads. The views are valid only during the call.
class point_sink {
 public:
  virtual ~point_sink() = default;
  virtual void point(std::string_view device, std::string_view series, const reading& point) = 0;
  /// Whether it takes strings as text. Otherwise they are converted to numbers, or rejected.
  [[nodiscard]] virtual bool keeps_text() const { return false; }
  /// `device` and `series` are empty if they are not known.
  virtual void reject(std::string_view device, std::string_view series, std::string_view code,
                      std::string_view message) = 0;
};

}  // namespace bv::telemetry
