// The OASIS Web Services Security UsernameToken Profile 1.1, section 3.1.
#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "actors/shared/soap/envelope.hpp"

namespace bv::soap {

enum class password_type : std::uint8_t { text, digest };

struct credentials {
  std::string username, password;  ///< both satisfy is_xml_text()
};

/// Base64(SHA-1(nonce + created + password)). `nonce` is the decoded value.
std::string password_digest(bytes_view nonce, std::string_view created, std::string_view password);

/// The `wsse:Security` header block. Each request needs a new `nonce`, also one that repeats an operation.
/// `with_timestamp` adds a `wsu:Timestamp` (SOAP Message Security 1.1, section 10).
std::string write_username_token(const credentials& user, password_type type, bytes_view nonce, timestamp now,
                                 bool with_timestamp = false);

/// Authenticates tokens, and rejects those that are stale or replayed. One thread at a time.
class token_verifier {
 public:
  /// How far `Created` may be from the receiver's clock, in either direction.
  static constexpr std::chrono::minutes freshness{5};

  /// Above `nonces_max` it forgets the oldest nonce, and from then on rejects all tokens that are not newer.
  explicit token_verifier(std::size_t nonces_max = 100'000) : nonces_max_(nonces_max) {}

  /// Nothing if the message has a valid token. A digest needs a nonce and a creation time. A text password does not, but
  /// they are checked if they are present.
  std::optional<fault> check(const envelope& message, const credentials& expected, timestamp now);

 private:
  std::optional<fault> check_replay(bytes_view nonce, timestamp created, timestamp now);

  const std::size_t nonces_max_;
  std::set<hash128_value> nonces_;
  std::multimap<timestamp, hash128_value> nonces_by_creation_;
  timestamp forgotten_until_;
};

}  // namespace bv::soap
