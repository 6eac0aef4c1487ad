#pragma once

#include <future>
#include <string>

#include "base/config/table.hpp"
#include "protocols/access/crypto/signature_key.hpp"
#include "protocols/http_client/guarded_client.hpp"
#include "protocols/notifications/domain/contracts/letter.hpp"
#include "protocols/notifications/domain/contracts/recipient.hpp"
#include "protocols/notifications/expiring_map.hpp"

namespace bv::notifications {

struct push_settings {
  std::string key;  ///< a PEM file; empty: nothing is pushed
  std::string contact;
};
/// `[push]`
config::table push_table();
/// Whether the contact's host is a public domain name. Apple's push service rejects others, such as localhost.
bool is_public_contact(std::string_view contact);

struct push_result {
  letter::delivery delivery;
  std::chrono::seconds retry_after{0};  ///< how long the push service wants no request for this device
};

/// Hands notifications to the push services of browsers (RFC 8030), and says who it is (RFC 8292). Threads: any.
class pusher {
 public:
  /// Error `config_value`: the file has no key of P-256.
  static result<access::signature_key> read_key(const std::string& file);
  pusher(access::signature_key key, std::string contact, http_client::outbound_settings outbound);

  /// In base64url: what a page subscribes with.
  [[nodiscard]] const std::string& public_key() const { return public_key_; }
  /// Of notifications with one `tag`, a service keeps the last for a device that is off. It is at most 32 letters and digits.
  std::future<push_result> push(const recipient::device& to, const std::string& message, const std::string& tag);

 private:
  [[nodiscard]] std::string authorization_for(const http_client::address& service);

  const access::signature_key key_;
  const std::string public_key_, contact_;
  std::mutex signing_;                    ///< so that concurrent pushes to one service share a token
  expiring_map<std::string> tokens_;      ///< by origin
  expiring_map<timestamp> paused_until_;  ///< by endpoint
  http_client::guarded_client client_;    ///< last, because its handlers use the members above
};

}  // namespace bv::notifications
