#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/http/core/mailbox.hpp"
#include "protocols/websocket/frames.hpp"

namespace bv::websocket {

/// What is on its way to one client, in the order in which it was said, and the way to his connection's thread.
class outlet {
 public:
  /// `packs`: messages that are worth it are deflated.
  outlet(std::size_t waiting_bytes_max, bool packs) : waiting_bytes_max_(waiting_bytes_max), packs_(packs) {}

  [[nodiscard]] bool packs() const { return packs_; }

  // Threads: any.

  enum class urgency : std::uint8_t {
    droppable,  ///< only while at least half of the room is free
    can_wait,   ///< only if it fits, or nothing else waits; else the conversation hears when there is room
    last_word,  ///< whatever waits; it is over before he can have read it
  };
  /// A message in two parts, which are `packed` already or not at all. False if it is not taken, as never once it is `over`.
  bool offer(std::string_view own, std::string_view shared, bool packed, urgency how, std::atomic<bool>& over,
             opcode of = opcode::text);
  /// Runs `job` on the connection's thread, unless the connection has ended by then.
  void post(std::function<void()> job);

  // On the connection's thread.

  /// It is always taken: a client who lets much of it wait is not read from.
  void send(std::string_view payload, opcode of = opcode::text);
  /// Nothing is sent after it.
  void close(close_code code, std::string_view reason);
  [[nodiscard]] bool closing() const { return closing_; }

  // For the connection itself.

  /// `who` is woken through `box` when another thread has brought something.
  void bind(std::shared_ptr<http::mailbox> box, std::shared_ptr<http::recipient> who);
  std::vector<std::function<void()>> take_jobs();
  /// All that was taken before is with the kernel: `into` gets what has come since. True if an offer has found no room, and
  /// now there is.
  bool take(std::string& into);
  /// More waits than events alone can fill.
  [[nodiscard]] bool overfull() const;
  void end();

 private:
  void wake_locked();

  const std::size_t waiting_bytes_max_;
  const bool packs_;
  mutable std::mutex guard_;
  std::shared_ptr<http::mailbox> box_;
  std::shared_ptr<http::recipient> who_;
  std::string pending_;
  std::size_t taken_ = 0;  ///< and not yet with the kernel
  std::vector<std::function<void()>> jobs_;
  bool woken_ = false, starved_ = false, closing_ = false;
};

}  // namespace bv::websocket
