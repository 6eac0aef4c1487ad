// Access tokens for SASL/OAUTHBEARER, from OAuth's client credentials grant (RFC 6749, section 4.4). Debian builds
// librdkafka without its own client for that, so the node reads the same properties (KIP-768) and fetches the tokens.
#pragma once

#include <librdkafka/rdkafka.h>

#include <chrono>
#include <stop_token>
#include <string>
#include <vector>

#include "protocols/http_client/client.hpp"
#include "protocols/kafka/settings.hpp"

namespace bv::kafka {

inline constexpr const char* token_endpoint_property = "sasl.oauthbearer.token.endpoint.url";
inline constexpr const char* client_id_property = "sasl.oauthbearer.client.id";
inline constexpr const char* client_secret_property = "sasl.oauthbearer.client.secret";

/// Whether the node reads the property in place of librdkafka.
bool is_token_property(const std::string& name);
/// Error `config_value`.
result<void> check_token_property(const std::string& name, const std::string& value);

/// The tokens of one librdkafka client.
class token_source {
 public:
  /// `properties` have been checked, and contain the secret itself. `warn` is called in refresh().
  token_source(const property_map& properties, http_client::options http, std::function<void(const std::string&)> warn);

  /// Gives the client a new token, or reports an authentication error through it. While the previous token is valid,
  /// it retries an unavailable endpoint. Blocks. Threads: one at a time.
  void refresh(rd_kafka_t* handle);
  /// Ends a running refresh(), and all later ones. Threads: any.
  void stop() { stop_.request_stop(); }

 private:
  struct access_token {
    std::string value;
    std::chrono::seconds lifetime;
  };
  /// The error's kind is `unavailable` if a retry may succeed. Its message contains no secret.
  [[nodiscard]] result<access_token> fetch() const;
  result<void> install(rd_kafka_t* handle, const access_token& token);

  const std::string endpoint_, client_id_, authorization_, form_;
  const std::vector<std::string> extensions_;  ///< names and values in turn
  http_client::options http_;
  const std::function<void(const std::string&)> warn_;
  std::stop_source stop_;
  std::chrono::steady_clock::time_point expires_at_;
};

}  // namespace bv::kafka
