#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

namespace bv::tools::doctor {

/// Gathers a node's facts on its own thread, because that reads files and the thread of the cluster's links must not
/// block. Callers poll for the result. Threads: any.
class fact_collector {
 public:
  static constexpr const char* pending = "pending";

  /// `gather` returns the encoded facts. `sample` runs once per `interval`. What they use must live until stop().
  void start(std::function<std::string()> gather, std::function<void()> sample,
             std::chrono::seconds interval = std::chrono::minutes{10});
  void stop() { thread_ = std::jthread(); }

  /// Facts that were gathered after the first call with this ID, or `pending`. Does not block.
  std::string poll(std::uint64_t request_id);

 private:
  /// A request that has been dropped starts again at its next poll.
  static constexpr std::size_t requests_max = 32;

  struct request {
    std::uint64_t id = 0;
    std::uint64_t round = 0;  ///< the first gathering that starts after it
  };

  std::mutex mutex_;
  std::condition_variable_any requested_;
  std::deque<request> requests_;
  std::uint64_t rounds_started_ = 0, rounds_finished_ = 0;
  std::string facts_;
  std::jthread thread_;
};

}  // namespace bv::tools::doctor
