#pragma once

#include <cstddef>
#include <deque>
#include <mutex>
#include <vector>

#include "base/bytes.hpp"

namespace bv::cluster {

enum class frame_priority { normal, ephemeral };

/// What a frame takes of a link's window.
std::size_t cost_of(bytes_view frame);

/// The frames that wait for one link, and its window (runtime::interconnect). Any thread puts; the io thread takes.
class outbox {
 public:
  static constexpr std::size_t batch_bytes_aim = std::size_t{64} << 10;

  outbox(std::size_t bytes_max, std::size_t frames_max) : bytes_max_(bytes_max), frames_max_(frames_max) {}

  enum class answer {
    refused,  ///< closed, or no room
    queued,
    wake,  ///< queued, and the io thread must be told to call take()
  };
  answer put(bytes frame, frame_priority priority = frame_priority::normal);
  /// The next batch; its cost is under way until release(). Call it until the batch is empty: then either nothing
  /// waits, and the next put() says `wake`, or the window is full.
  std::vector<bytes> take();
  /// False if less than `cost` is under way.
  bool release(std::size_t cost);
  /// Rejects further frames; those that wait can still be taken.
  void close();
  [[nodiscard]] bool empty() const;

 private:
  const std::size_t bytes_max_, frames_max_;
  mutable std::mutex guard_;
  std::deque<bytes> waiting_;
  std::size_t waiting_bytes_ = 0, under_way_bytes_ = 0;
  bool closed_ = false, woken_ = false;
};

}  // namespace bv::cluster
