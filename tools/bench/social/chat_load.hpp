#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tools/bench/harness/client_pool.hpp"

namespace bv::bench {

/// Each user has one connection and is a member of one room: user U is in room U / members_per_room.
inline constexpr std::size_t members_per_room = 10;

/// How the chat load talks to one kind of server.
struct chat_protocol {
  client_pool::framing frame_size;
  /// Logs a user in and subscribes to their room.
  std::function<bytes(std::size_t user)> subscribe;
  /// Posts a message with a unique ID to the user's room. The server must deliver `text` unchanged.
  std::function<bytes(std::size_t user, const std::string& id, const std::string& text)> post;
  /// Texts by which frames are recognized.
  bytes_view subscribed, acknowledged, rejected;
};

struct chat_outcome {
  std::uint64_t messages = 0;
  double seconds = 0;
  double server_cpu_us_per_message = 0;
  std::vector<float> delays_ms;  ///< one per delivery
  [[nodiscard]] double messages_per_s() const { return static_cast<double>(messages) / seconds; }
};

inline constexpr std::string_view numbered_text_prefix = "Message #";
/// A text of 100 bytes that starts with the prefix and its number.
std::string numbered_text(std::uint64_t number);

/// Connects the members of `rooms` rooms, posts one message per room as a warm-up, and then measures for `seconds`.
///
/// With `messages_per_s`, the load is open: messages are due at fixed intervals, whatever the server does, and delays
/// count from the due time. With 0, each room posts its next message when the previous one is complete. A message is
/// complete when it is acknowledged and every member, including the sender, has received it.
///
/// Error `check_failed` if a message is rejected, lost, repeated or delivered to another room.
result<chat_outcome> run_chat_load(std::uint16_t port, int server_pid, const chat_protocol& protocol, std::size_t rooms,
                                   double messages_per_s, double seconds);

}  // namespace bv::bench
