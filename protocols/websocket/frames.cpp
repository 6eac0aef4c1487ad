// RFC 6455 section 5.2:
//
//   FIN RSV1-3 opcode(4) | MASK length(7) | length(16 or 64), if that was 126 or 127 | mask(32) | payload
//
// A message is a text or binary frame and its continuations; control frames may come between them. A message that arrives
// in one piece, as nearly all do, is unmasked where it lies and never copied.
#include "protocols/websocket/frames.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/schema/validation.hpp"
#include "protocols/websocket/deflate.hpp"

namespace bv::websocket {
namespace {

using incoming = frame_reader::incoming;

constexpr unsigned last_bit = 0x80, packed_bit = 0x40, unused_bits = 0x30, opcode_bits = 0x0f;
constexpr unsigned masked_bit = 0x80, length_bits = 0x7f;
constexpr unsigned short_length_max = 125, length_in_2 = 126, length_in_8 = 127;
constexpr std::size_t mask_size = 4;

incoming violation(close_code code, std::string_view why) {
  return {incoming::kind::violation, opcode::close, why, code};
}
incoming against_the_rules(std::string_view why) { return violation(close_code::protocol_error, why); }
incoming no_utf8() { return violation(close_code::not_utf8, "text must be valid UTF-8"); }
incoming too_big() { return violation(close_code::too_big, "the message exceeds this server's size limit"); }

bool is_control(opcode of) { return of >= opcode::close; }
std::size_t size_of_length(unsigned said) { return said == length_in_2 ? 2 : said == length_in_8 ? 8 : 0; }

/// RFC 6455 section 7.4, and IANA's registry for 1012 to 1014.
bool may_be_sent(unsigned code) {
  return (code >= 1000 && code <= 1003) || (code >= 1007 && code <= 1014) || (code >= 3000 && code <= 4999);
}

/// Whether more bytes could make a character of it.
bool begins_character(std::string_view tail) {
  for (const char filling : {'\x80', '\xbf'})
    for (std::string whole(tail); whole.size() < 4;)
      if (schema::is_utf8(whole += filling)) return true;
  return false;
}

}  // namespace

void append_frame_head(std::string& to, opcode of, std::size_t size_bytes, bool packed) {
  to += static_cast<char>(last_bit | (packed ? packed_bit : 0) | static_cast<unsigned>(of));
  const auto said = size_bytes <= short_length_max ? static_cast<unsigned>(size_bytes)
                    : size_bytes <= UINT16_MAX     ? length_in_2
                                                   : length_in_8;
  to += static_cast<char>(said);
  for (auto i = size_of_length(said); i-- > 0;) to += static_cast<char>(size_bytes >> (8 * i));
}

incoming frame_reader::next(std::span<char>& input) {
  if (message_is_ == opcode::continuation && !message_.empty()) std::string().swap(message_);
  for (;;) {
    if (!in_payload_) {
      if (!take_head(input)) return {};
      if (const auto wrong = begin_frame(); wrong.is == incoming::kind::violation) return wrong;
    }
    const auto piece = unmask(input);
    const bool control = is_control(opcode(head_[0] & opcode_bits));
    const bool frame_ends = left_ == 0, message_ends = frame_ends && (head_[0] & last_bit) != 0;
    if (frame_ends) in_payload_ = false, head_size_ = 0;
    if (control) {
      control_ += piece;
      return frame_ends ? end_control() : incoming{};
    }
    if (message_ends && message_.empty()) return end_message(piece);
    message_ += piece;
    if (message_ends) return end_message(message_);
    if (message_is_ == opcode::text && !packed_ && !is_text_so_far()) return no_utf8();
    if (!frame_ends) return {};
  }
}

bool frame_reader::take_head(std::span<char>& input) {
  const auto whole = [this] {
    // One that is not masked is refused as soon as that is known.
    if (head_size_ < 2 || (head_[1] & masked_bit) == 0) return std::size_t{2};
    return 2 + size_of_length(head_[1] & length_bits) + mask_size;
  };
  for (; head_size_ < whole(); input = input.subspan(1)) {
    if (input.empty()) return false;
    head_[head_size_++] = static_cast<unsigned char>(input.front());
  }
  return true;
}

incoming frame_reader::begin_frame() {
  const auto of = opcode(head_[0] & opcode_bits);
  const bool packed = (head_[0] & packed_bit) != 0, begins_message = of == opcode::text || of == opcode::binary;
  if ((head_[1] & masked_bit) == 0) return against_the_rules("a client must mask its frames");
  if ((head_[0] & unused_bits) != 0 || (packed && !(deflate_ && begins_message)))
    return against_the_rules("a reserved bit is set");
  if ((of > opcode::binary && of < opcode::close) || of > opcode::pong)
    return against_the_rules("the opcode is reserved");
  const unsigned said = head_[1] & length_bits;
  left_ = said <= short_length_max ? said : 0;
  for (std::size_t i = 0; i < size_of_length(said); ++i) left_ = left_ << 8 | head_[2 + i];
  if (left_ >> 63 != 0 || (said == length_in_2 && left_ <= short_length_max) ||
      (said == length_in_8 && left_ <= UINT16_MAX))
    return against_the_rules("a length must use the shortest encoding and at most 63 bits");
  unmasked_ = 0;
  in_payload_ = true;
  if (is_control(of)) {
    control_.clear();
    if ((head_[0] & last_bit) != 0 && left_ <= short_length_max) return {};
    return against_the_rules("a control frame must be unfragmented and at most 125 bytes");
  }
  if (begins_message != (message_is_ == opcode::continuation))
    return against_the_rules(begins_message ? "the previous message is incomplete" : "there is no message to continue");
  if (begins_message) message_is_ = of, packed_ = packed, checked_ = 0;
  return left_ > size_max_ - message_.size() ? too_big() : incoming{};
}

std::string_view frame_reader::unmask(std::span<char>& input) {
  const auto piece = input.first(static_cast<std::size_t>(std::min<std::uint64_t>(left_, input.size())));
  std::array<unsigned char, 8> mask;
  for (std::size_t i = 0; i < mask.size(); ++i) mask[i] = head_[head_size_ - mask_size + (unmasked_ + i) % mask_size];
  std::uint64_t wide = 0, word = 0;
  std::memcpy(&wide, mask.data(), sizeof wide);
  std::size_t at = 0;
  for (; at + sizeof word <= piece.size(); at += sizeof word) {
    std::memcpy(&word, &piece[at], sizeof word);
    word ^= wide;
    std::memcpy(&piece[at], &word, sizeof word);
  }
  for (; at < piece.size(); ++at) piece[at] = static_cast<char>(piece[at] ^ mask[at % mask.size()]);
  input = input.subspan(piece.size());
  left_ -= piece.size();
  unmasked_ += piece.size();
  return {piece.data(), piece.size()};
}

incoming frame_reader::end_control() const {
  const auto of = opcode(head_[0] & opcode_bits);
  if (of != opcode::close || control_.empty()) return {incoming::kind::whole, of, control_};
  if (control_.size() == 1) return against_the_rules("a close code must have two bytes");
  const unsigned code = static_cast<unsigned char>(control_[0]) * 256u + static_cast<unsigned char>(control_[1]);
  if (!may_be_sent(code)) return against_the_rules("there is no such close code");
  const auto reason = std::string_view(control_).substr(2);
  return schema::is_utf8(reason) ? incoming{incoming::kind::whole, of, reason, close_code(code)} : no_utf8();
}

incoming frame_reader::end_message(std::string_view message) {
  const auto of = std::exchange(message_is_, opcode::continuation);
  if (packed_) {
    auto plain = unpack(message, size_max_);
    if (!plain && plain.error().kind == error_kind::too_large) return too_big();
    if (!plain) return violation(close_code::not_utf8, "the message cannot be decompressed");
    message = message_ = *std::move(plain);
  }
  if (of == opcode::text && !schema::is_utf8(message.substr(checked_))) return no_utf8();
  return {incoming::kind::whole, of, message};
}

/// What can't become a text any more is refused at once (section 8.1). A character may be cut anywhere.
bool frame_reader::is_text_so_far() {
  const auto fresh = std::string_view(message_).substr(checked_);
  for (std::size_t cut = 0; cut < 4 && cut <= fresh.size(); ++cut) {
    const auto whole = fresh.size() - cut;
    if ((cut > 0 && !begins_character(fresh.substr(whole))) || !schema::is_utf8(fresh.substr(0, whole))) continue;
    checked_ += whole;
    return true;
  }
  return false;
}

}  // namespace bv::websocket
