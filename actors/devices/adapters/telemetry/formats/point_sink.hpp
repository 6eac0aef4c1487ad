#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <string_view>

namespace bv::telemetry {

/// Receives what a parser reads. The views are valid only during the call.
class point_sink {
 public:
  virtual ~point_sink() = default;
  virtual void point(std::string_view device, std::string_view series, timestamp at, double value) = 0;
  /// `device` and `series` are empty if they are not known.
  virtual void reject(std::string_view device, std::string_view series, std::string_view code,
                      std::string_view message) = 0;
};

}  // namespace bv::telemetry
