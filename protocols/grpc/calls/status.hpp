#pragma once

#include <cstdint>
#include <string>

#include "base/result.hpp"

namespace bv::grpc {

/// gRPC's, as far as we send them.
enum class code : std::uint8_t {
  ok = 0,
  invalid_argument = 3,
  deadline_exceeded = 4,
  not_found = 5,
  permission_denied = 7,
  resource_exhausted = 8,
  failed_precondition = 9,
  aborted = 10,
  unimplemented = 12,
  internal = 13,
  unavailable = 14,
  unauthenticated = 16,
};

/// How a call ends.
struct status {
  code is = code::ok;
  std::string message = {};
  std::string more = {};  ///< further trailers, "name: value\r\n" each

  /// With a google.rpc.Status: ErrorInfo, whose reason is the error's code; BadRequest, if it names a field; RetryInfo, if
  /// another try makes sense.
  static status of(const error& why);
  [[nodiscard]] std::string trailers() const;
};

error deadline_passed();

}  // namespace bv::grpc
