#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <span>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::basp {

// BASP trusts its peer: it allocates whatever length a header declares, delivers to every registered actor (exit
// messages included), relays for third nodes, and deserializes every known type. The filter reads each message first
// and passes only what one pair of actors needs. The format is that of CAF 0.17 (libcaf_io/src/io/basp/instance.cpp),
// with big-endian numbers:
//
//   header   u8 operation, u16 padding, u8 flags, u32 payload size, u64 message id, u64 source, u64 destination
//   direct   forwarding stack (a list), u16 0, type names ("@<>+@atom+@str"), the values

/// Which end of BASP's handshake this node is.
enum class role { server, client };

struct filter_rules {
  role own_role = role::server;
  bytes own_node;                 ///< encoded node id
  std::uint64_t local_actor = 0;  ///< the only actor that the peer can address
  std::size_t message_bytes_max = 0;
  std::size_t senders_max = 1;  ///< live remote actors that have sent a message; CAF keeps a proxy for each
  /// Gets the encoded node id from the peer's first handshake.
  std::function<result<void>(bytes_view node)> admit = [](bytes_view) { return result<void>{}; };
};

/// Splits a byte stream into BASP messages and checks them. No I/O. A declared size allocates nothing.
///
/// Passed: the handshake, heartbeats, monitor and down messages, and direct messages to `local_actor` that consist of
/// atoms, bools, 32- and 64-bit integers, strings and lists of strings. Dropped: messages to other actors, responses
/// and errors, which ordinary CAF programs send. Everything else is an error.
class message_filter {
 public:
  static constexpr std::size_t header_bytes = 32;
  /// These bound what CAF allocates for a message: an empty string is one byte on the wire.
  static constexpr std::size_t values_max = 16, list_items_max = 4096;
  struct header {
    std::uint8_t operation = 0, flags = 0;
    std::uint32_t payload_bytes = 0;
    std::uint64_t message_id = 0, source = 0, destination = 0;
  };
  /// Gets a header and its payload, which may be empty, and may modify both. Returns whether to continue.
  using message_handler = std::function<bool(std::vector<char>& header, std::vector<char>& payload)>;

  explicit message_filter(filter_rules rules) : rules_(std::move(rules)) {}

  /// After an error, or after `each` has returned false, the filter must not be used again. Errors: `basp_malformed`,
  /// `basp_too_large`, `basp_not_allowed`, and those of `admit`.
  result<void> read(bytes_view data, const message_handler& each);
  /// During a call of `each`: the header as it arrived, decoded.
  [[nodiscard]] const header& current_header() const { return header_; }
  /// During a call of `each`: the items, if the message is only a list of strings and expects no response. They point
  /// into the payload.
  [[nodiscard]] std::span<const bytes_view> current_strings() const { return strings_; }

 private:
  enum class verdict { pass, drop };

  result<void> read_header();
  result<verdict> check_message();
  result<verdict> check_handshake(bytes_view payload);
  result<verdict> check_direct(bytes_view payload);
  result<verdict> check_down(bytes_view payload);

  filter_rules rules_;
  std::vector<char> header_bytes_, payload_;
  header header_;
  std::vector<bytes_view> strings_;
  bytes peer_node_;  ///< empty before the handshake
  bool handshake_repeated_ = false;
  std::set<std::uint64_t> senders_;
};

}  // namespace bv::basp
