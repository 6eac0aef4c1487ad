#include "protocols/basp/message_filter.hpp"

#include <algorithm>
#include <caf/io/basp/header.hpp>
#include <caf/message_id.hpp>
#include <string>
#include <utility>

namespace bv::basp {
namespace {

using operation = caf::io::basp::message_type;
using caf_header = caf::io::basp::header;
static_assert(message_filter::header_bytes == caf::io::basp::header_size);

/// An encoded node id: the atom of its kind, a process id and a host id.
constexpr std::size_t node_kind_bytes = 8, process_id_bytes = 4, node_id_bytes = 32;
constexpr std::size_t handshake_bytes_max = 4096, retained_buffer_bytes_max = std::size_t{1} << 20;
constexpr std::size_t payload_size_offset = 4;
/// An encoded caf::error: code 0, the empty atom as its category, and an empty message.
constexpr std::string_view no_error(
    "\0"
    "\0\0\0\0\0\0\0\x0f"
    "\0\0\3@<>",
    15);

/// Reads CAF's binary format. After a read past the end, failed() is true and every read returns nothing.
class cursor {
 public:
  explicit cursor(bytes_view data) : rest_(data) {}

  bytes_view take(std::size_t size) {
    failed_ = failed_ || size > rest_.size();
    if (failed_) return {};
    const auto taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  template <class Number>
  Number number() {
    std::uint64_t value = 0;
    for (const char byte : take(sizeof(Number))) value = value << 8 | static_cast<unsigned char>(byte);
    return static_cast<Number>(value);
  }
  /// Seven bits per byte, the lowest first.
  std::size_t length() {
    std::size_t value = 0;
    for (int shift = 0; shift < 28; shift += 7) {
      const auto byte = number<std::uint8_t>();
      value |= std::size_t{byte & 0x7fU} << shift;
      if (byte < 0x80) return value;
    }
    failed_ = true;
    return 0;
  }
  bytes_view text() { return take(length()); }
  void texts(const auto& each) {
    const auto count = length();
    failed_ = failed_ || count > message_filter::list_items_max;
    for (std::size_t i = 0; i < count && !failed_; ++i) each(text());
  }
  void skip_texts() {
    texts([](bytes_view) {});
  }
  [[nodiscard]] bool failed() const { return failed_; }
  [[nodiscard]] bool complete() const { return !failed_ && rest_.empty(); }

 private:
  bytes_view rest_;
  bool failed_ = false;
};

/// False if the type is not allowed.
bool skip_value(std::string_view type, cursor& in) {
  if (type == "@str")
    in.text();
  else if (type == "@strvec")
    in.skip_texts();
  else if (type == "@atom" || type == "@u64" || type == "@i64")
    in.take(8);
  else if (type == "@u32" || type == "@i32")
    in.take(4);
  else if (type == "bool")
    in.take(1);
  else
    return false;
  return true;
}

bool is_node_id(bytes_view id, bytes_view own) {
  const auto is_zero = [](bytes_view part) { return part.find_first_not_of('\0') == bytes_view::npos; };
  return id.size() == node_id_bytes && id.starts_with(own.substr(0, node_kind_bytes)) &&
         !is_zero(id.substr(node_kind_bytes, process_id_bytes)) &&
         !is_zero(id.substr(node_kind_bytes + process_id_bytes));
}

tl::unexpected<error> malformed(const std::string& what) {
  return failure(error_kind::invalid, "basp_malformed", what + " is not valid BASP of CAF 0.17");
}

tl::unexpected<error> not_allowed(const std::string& what) {
  return failure(error_kind::forbidden, "basp_not_allowed", what + " is not allowed on this connection");
}

/// Moves bytes from `data` to `buffer`. True once the buffer has `size` bytes.
bool fill(std::vector<char>& buffer, std::size_t size, bytes_view& data) {
  const auto part = data.substr(0, size - buffer.size());
  buffer.insert(buffer.end(), part.begin(), part.end());
  data.remove_prefix(part.size());
  return buffer.size() == size;
}

}  // namespace

result<void> message_filter::read(bytes_view data, const message_handler& each) {
  while (!data.empty()) {
    if (header_bytes_.size() < header_bytes) {
      if (!fill(header_bytes_, header_bytes, data)) break;
      BV_TRY(read_header());
    }
    if (!fill(payload_, header_.payload_bytes, data)) break;
    BV_ASSIGN(const auto outcome, check_message());
    if (outcome == verdict::pass && !each(header_bytes_, payload_)) break;
    header_bytes_.clear();
    payload_.clear();
    strings_.clear();
    if (payload_.capacity() > retained_buffer_bytes_max) payload_.shrink_to_fit();
  }
  return {};
}

result<void> message_filter::read_header() {
  cursor in({header_bytes_.data(), header_bytes_.size()});
  header_.operation = in.number<std::uint8_t>();
  in.take(2);
  header_.flags = in.number<std::uint8_t>();
  header_.payload_bytes = in.number<std::uint32_t>();
  header_.message_id = in.number<std::uint64_t>();
  header_.source = in.number<std::uint64_t>();
  header_.destination = in.number<std::uint64_t>();
  if (!valid(caf_header{operation{header_.operation}, header_.flags, header_.payload_bytes, header_.message_id,
                        header_.source, header_.destination}))
    return malformed("a message header");
  const auto limit = peer_node_.empty() ? handshake_bytes_max : rules_.message_bytes_max;
  if (header_.payload_bytes > limit)
    return failure(error_kind::too_large, "basp_too_large",
                   "a message declares " + std::to_string(header_.payload_bytes) + " bytes; the limit is " +
                       std::to_string(limit));
  return {};
}

auto message_filter::check_message() -> result<verdict> {
  const bytes_view payload(payload_.data(), payload_.size());
  const operation kind{header_.operation};
  if (kind == operation::server_handshake || kind == operation::client_handshake) return check_handshake(payload);
  if (peer_node_.empty()) return not_allowed("a message before the handshake");
  switch (kind) {
    case operation::heartbeat: return verdict::pass;
    case operation::direct_message: return check_direct(payload);
    case operation::down_message: return check_down(payload);
    case operation::monitor_message:
      if (payload != peer_node_ + rules_.own_node) return not_allowed("a monitor for another node");
      return header_.destination == rules_.local_actor ? verdict::pass : verdict::drop;
    default: return not_allowed("a routed message");  // it names its own sender, and would hide a partition
  }
}

auto message_filter::check_handshake(bytes_view payload) -> result<verdict> {
  const bool from_server = operation{header_.operation} == operation::server_handshake;
  if (from_server != (rules_.own_role == role::client)) return not_allowed("a handshake of the wrong role");
  cursor in(payload);
  const auto node = in.take(node_id_bytes);
  if (from_server) {
    in.skip_texts();  // application identifiers
    in.take(8);       // the published actor
    in.skip_texts();  // its interface
  }
  if (!in.complete() || !is_node_id(node, rules_.own_node)) return malformed("the handshake");
  if (!peer_node_.empty()) {
    // A client repeats its handshake once, to select this connection among several.
    if (from_server || node != peer_node_ || std::exchange(handshake_repeated_, true))
      return not_allowed("another handshake");
    return verdict::drop;
  }
  if (node == rules_.own_node) return not_allowed("this node's own id");
  BV_TRY(rules_.admit(node));
  peer_node_ = node;
  return verdict::pass;
}

auto message_filter::check_direct(bytes_view payload) -> result<verdict> {
  const auto id = caf::make_message_id(header_.message_id);
  // Every CAF node sends a message to its peer's spawn server, by name.
  const bool by_name = (header_.flags & caf_header::named_receiver_flag) != 0;
  if (by_name || header_.destination != rules_.local_actor || id.is_response()) return verdict::drop;
  // CAF casts the content of a stream message without checking its type.
  if (id.is_stream_message()) return not_allowed("a stream");
  cursor in(payload);
  if (in.length() != 0) return not_allowed("a forwarding stack");
  const auto type_number = in.number<std::uint16_t>();
  auto types = in.text();
  if (type_number != 0 || !types.starts_with("@<>")) return malformed("a message");
  types.remove_prefix(3);
  if (types == "+@error") return verdict::drop;
  if (types == "+@strvec" && id.is_async()) {
    in.texts([this](bytes_view item) { strings_.push_back(item); });
    types = {};
  }
  for (std::size_t count = 0; !types.empty(); ++count) {
    const auto type = types.substr(0, types.find('+', 1));
    if (count == values_max || !type.starts_with('+') || !skip_value(type.substr(1), in))
      return not_allowed("a message with such types");
    types.remove_prefix(type.size());
  }
  if (!in.complete()) return malformed("a message");
  if (header_.source != 0) senders_.insert(header_.source);
  if (senders_.size() > rules_.senders_max)
    return not_allowed("more than " + std::to_string(rules_.senders_max) + " sending actors");
  return verdict::pass;
}

/// The exit reason can contain values of any type, so it is replaced by "no error".
auto message_filter::check_down(bytes_view payload) -> result<verdict> {
  const auto nodes = peer_node_ + rules_.own_node;
  if (!payload.starts_with(nodes)) return not_allowed("a down message for another node");
  senders_.erase(header_.source);
  payload_.resize(nodes.size());
  payload_.insert(payload_.end(), no_error.begin(), no_error.end());
  std::fill_n(header_bytes_.begin() + payload_size_offset, 3, 0);
  header_bytes_[payload_size_offset + 3] = static_cast<char>(payload_.size());
  return verdict::pass;
}

}  // namespace bv::basp
