#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include "base/time.hpp"

namespace bv::sagas {

/// What a mock of an external service does with a request.
enum class mock_response {
  approve,
  decline,
  fail,  ///< can't be reached now; a later attempt may succeed
  hang,  ///< never answers
};

constexpr std::string_view to_string(mock_response response) {
  switch (response) {
    case mock_response::approve: return "approve";
    case mock_response::decline: return "decline";
    case mock_response::fail: return "fail";
    case mock_response::hang: return "hang";
  }
  return "unknown";
}

/// How the mock of the primary service responds, on a node and in the simulator. The seed and a request's business ID
/// determine which requests the percentages select. Failures, hangs and delays are chosen independently of approval.
struct mock_options {
  std::uint64_t seed = 0;
  std::uint32_t approve_percent = 90;
  std::uint32_t fail_percent = 0;
  std::uint32_t hang_percent = 0;
  std::uint32_t slow_percent = 0;
  duration answer_after = duration::zero();
  duration slow_answer_after = std::chrono::seconds{3};
  std::uint32_t failures_before_answer = 2;  ///< attempts that fail for a request that is chosen to fail
  /// Lets the cents of the amount decide, for demonstrations: 91 decline, 92 slow, 93 fail, 94 hang, 95 approve.
  bool cents_decide = false;
};

}  // namespace bv::sagas
