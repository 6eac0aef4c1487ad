#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/config/table.hpp"
#include "base/schema/sagas/http_call.hpp"
#include "protocols/http_client/client.hpp"
#include "sagas/engine/http/service_limits.hpp"

namespace bv::services {

/// One table `[services.NAME]`.
struct service_settings : sagas::http_service_limits {
  std::string url;
  bool insecure = false;  ///< allows http:// for another machine
  std::string authority;
  std::string token, password;  ///< where they are (access::parse_secret_place)
  std::string token_header;     ///< empty: the token is sent as a bearer token
  std::string username;
  std::vector<sagas::http_header> headers;
  std::string idempotency_header = "Idempotency-Key";  ///< empty: none is sent
  bool personal_fields = false;                        ///< they are decrypted in JSON bodies
};

/// The table `[services]`.
struct settings {
  std::string callback_url;
  std::map<std::string, service_settings> declared;  ///< by name
};

config::table table();

/// The server, and the path that precedes those of all requests, without a final slash. Error `config_value`, which
/// does not repeat the text.
result<http_client::url> parse_base_url(std::string_view text);

/// What precedes the path of a callback URL. `http_port` is the port on which the node listens, or 0. Empty
/// if callbacks cannot arrive.
std::string callback_base_url(const config::values& config, std::uint16_t http_port);

}  // namespace bv::services
