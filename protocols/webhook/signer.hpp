#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "protocols/http_client/connection.hpp"
#include "protocols/webhook/domain/contracts/endpoint.hpp"

namespace bv::webhook {

/// Nothing unless it is "whsec_" and 24 to 64 bytes in base64.
std::optional<bytes> key_of(std::string_view secret);

/// Makes requests as Standard Webhooks 1.0 has them (standardwebhooks.com), with an endpoint's secrets.
class signer {
 public:
  signer() = default;
  /// `of` has its secrets open.
  explicit signer(const webhooks::endpoint::state& of);

  [[nodiscard]] http_client::request request(const std::string& id, const std::string& body, timestamp now) const;

 private:
  std::optional<bytes> key_, former_key_;
  timestamp former_until_;
};

}  // namespace bv::webhook
