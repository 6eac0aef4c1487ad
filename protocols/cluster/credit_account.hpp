#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>

#include "runtime/cluster/interconnect.hpp"

namespace bv::cluster {

/// The receiving side of a link's window: what the listener holds, and what it has released. Io thread; a credit may
/// be destroyed on any thread, also after close().
class credit_account : public std::enable_shared_from_this<credit_account> {
 public:
  /// `on_step` is called, on any thread, when a step's worth is ready for collect().
  explicit credit_account(std::function<void()> on_step) : on_step_(std::move(on_step)) {}

  runtime::frame_credit lend(std::size_t cost);
  /// What was released since the last call; the sender may use it again.
  std::size_t collect();
  /// A sender that keeps to the window sends nothing while this holds.
  [[nodiscard]] bool window_full() const { return uncollected_ >= runtime::interconnect::window_bytes; }
  /// `on_step` is not called after this returns.
  void close();

 private:
  struct loan;
  void release(std::size_t cost);

  std::size_t uncollected_ = 0;
  std::atomic<std::size_t> released_{0};
  std::mutex guard_;
  std::function<void()> on_step_;
};

}  // namespace bv::cluster
