#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace bv::websocket {

enum class opcode : std::uint8_t { continuation = 0, text = 1, binary = 2, close = 8, ping = 9, pong = 10 };

/// RFC 6455 section 7.4; from 4000 on they are ours, after HTTP's.
enum class close_code : std::uint16_t {
  normal = 1000,
  going_away = 1001,
  protocol_error = 1002,
  unsupported_data = 1003,
  none = 1005,  ///< never on the wire: a close frame without a code
  not_utf8 = 1007,
  too_big = 1009,
  try_again_later = 1013,
  bad_request = 4400,
  unauthenticated = 4401,
  forbidden = 4403,
  no_hello = 4408,
  id_in_use = 4409,
  hello_again = 4429,
};

/// What a server puts before a whole message of that size.
void append_frame_head(std::string& to, opcode of, std::size_t size_bytes, bool packed = false);

/// Turns the bytes of a client into messages and control frames. Knows no socket.
class frame_reader {
 public:
  /// `deflate`: it was agreed on.
  frame_reader(std::size_t message_size_bytes_max, bool deflate)
      : size_max_(message_size_bytes_max), deflate_(deflate) {}

  struct incoming {
    enum class kind : std::uint8_t { nothing_yet, whole, violation };
    kind is = kind::nothing_yet;
    opcode of = opcode::continuation;
    /// A message, unpacked; the reason of a close; what the violation was. Good until the next call, and as long as the input.
    std::string_view data = {};
    close_code code = close_code::none;  ///< of a close, or for the violation
  };
  /// Takes from `input`, which it overwrites, up to the end of what it returns. After a violation nothing more can be read.
  incoming next(std::span<char>& input);

  /// Memory that a message holds which is not whole yet.
  [[nodiscard]] std::size_t held_bytes() const { return message_.capacity(); }

 private:
  /// False if more of it has to come.
  bool take_head(std::span<char>& input);
  incoming begin_frame();
  std::string_view unmask(std::span<char>& input);
  incoming end_control() const;
  incoming end_message(std::string_view message);
  bool is_text_so_far();

  const std::size_t size_max_;
  const bool deflate_;
  std::array<unsigned char, 14> head_{};
  std::uint8_t head_size_ = 0;
  bool in_payload_ = false, packed_ = false;
  opcode message_is_ = opcode::continuation;  ///< that: none has begun
  std::uint64_t left_ = 0, unmasked_ = 0;     ///< of the frame
  std::size_t checked_ = 0;                   ///< of the message: UTF-8 so far
  std::string message_, control_;
};

}  // namespace bv::websocket
