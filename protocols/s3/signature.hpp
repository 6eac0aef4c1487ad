#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "protocols/http_client/connection.hpp"

namespace bv::s3 {

struct credentials {
  std::string access_key_id, secret_access_key;
  std::string session_token = {};  ///< empty unless the credentials are temporary
};

struct unsigned_request {
  std::string method;
  std::string path;                                 ///< starts with a slash; not percent-encoded
  std::map<std::string, std::string> query = {};    ///< not percent-encoded
  std::map<std::string, std::string> headers = {};  ///< lowercase names; values without surrounding or repeated spaces
  bytes_view body = {};
};

/// ISO 8601's basic format in UTC, without the fraction: `20261121T080000Z`.
std::string to_basic_time(timestamp time);

/// Signs the request's headers and body with AWS Signature Version 4. `host` is the value of the Host header, which the
/// HTTP client adds.
http_client::request sign(const unsigned_request& request, const std::string& host, const std::string& region,
                          const credentials& keys, timestamp now);

}  // namespace bv::s3
