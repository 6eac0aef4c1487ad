#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string_view>
#include <vector>

#include "protocols/http/core/message.hpp"

namespace bv::http {

class recipient;

/// Something for a connection's thread to do: the answer to its request `sequence`, or, without `make`, a
/// look at its stream.
struct delivery {
  std::shared_ptr<recipient> to;
  std::uint64_t sequence = 0;
  std::function<response()> make;
};

/// The way from other threads to a loop. However many answers come while the loop is busy, it is woken once.
/// Bounded by the recipients: each has one request and one stream under way at most.
///
/// A thread that pushes a single response during an inline turn writes it itself, if the loop is idle (ADR 0048).
class mailbox : public std::enable_shared_from_this<mailbox> {
 public:
  /// `wake` is called, on a pushing thread, when the loop has to take(). The loop holds `loop_mutex` for close().
  mailbox(std::recursive_mutex& loop_mutex, std::function<void()> wake)
      : loop_mutex_(loop_mutex), wake_(std::move(wake)) {}

  void push(delivery item);
  std::vector<delivery> take();
  /// Drops what comes from now on; `wake` and the loop's mutex are not used any more.
  void close();

 private:
  void deliver_or_wake();

  std::recursive_mutex& loop_mutex_;
  std::mutex guard_;
  std::function<void()> wake_;
  std::vector<delivery> items_;
  bool first_is_inline_ = false;  ///< the thread that pushed the first item has yet to call deliver_or_wake()
  bool closed_ = false;
};

/// One request's way back.
class exchange {
 public:
  exchange(std::shared_ptr<mailbox> box, std::shared_ptr<recipient> who, std::uint64_t sequence)
      : box_(std::move(box)), who_(std::move(who)), sequence_(sequence) {}
  ~exchange();
  exchange(const exchange&) = delete;
  exchange& operator=(const exchange&) = delete;

  void send(std::function<response()> make);
  /// On the connection's thread.
  void known_as(std::string_view correlation, std::string_view trace, bool is_recorded);

 private:
  std::shared_ptr<mailbox> box_;
  std::shared_ptr<recipient> who_;
  std::uint64_t sequence_;
  std::atomic<bool> answered_{false};
};

}  // namespace bv::http
