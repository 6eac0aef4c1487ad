#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>
#include <string>

#include "protocols/edge/server_watch.hpp"
#include "tools/server/node/telemetry/logging.hpp"

namespace bv::tools {

/// Writes down what a server tells: requests that failed, at level debug all of them, by the id that the
/// client was told. An outage must not fill the disk with lines that all say the same: there is a bound a
/// second, and one line tells how many were left out.
class request_log final : public edge::server_watch {
 public:
  static constexpr unsigned lines_per_second_max = 20;
  static constexpr std::chrono::minutes between_words_on_descriptors{1};
  using clock = std::chrono::steady_clock;

  /// `component` is the server's name in the log.
  request_log(logger& log, std::string component, clock::time_point (*now)() = clock::now);

  void answered(const edge::answered_request& what) override;
  void out_of_descriptors() override;

 private:
  bool may_write();

  logger& log_;
  const std::string component_;
  clock::time_point (*const now_)();
  std::mutex guard_;
  clock::time_point second_begins_{};
  unsigned written_ = 0;        ///< in this second
  std::uint64_t left_out_ = 0;  ///< since the last line that told it
  clock::time_point next_word_on_descriptors_{};
};

}  // namespace bv::tools
