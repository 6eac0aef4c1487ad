// Amazon S3 API Reference, "Signature Calculations for the Authorization Header: Transferring Payload in a Single Chunk".
// Unlike other AWS services, S3 encodes the path once and does not normalize it.
#include "protocols/s3/signature.hpp"

#include <vector>

#include "base/sha256.hpp"
#include "base/text/percent.hpp"
#include "base/text/split.hpp"
#include "protocols/access/crypto/symmetric.hpp"

namespace bv::s3 {
namespace {

/// S3 requires ':' and '@' to be encoded too.
std::string uri_encoded(std::string_view text, bool keeps_slashes) {
  std::string encoded;
  append_percent_encoded(encoded, text, keeps_slashes ? "-._~/" : "-._~");
  return encoded;
}

std::string canonical_query(const std::map<std::string, std::string>& query) {
  std::map<std::string, std::string> sorted;
  for (const auto& [name, value] : query) sorted.emplace(uri_encoded(name, false), uri_encoded(value, false));
  std::string text;
  for (const auto& [name, value] : sorted) text.append(text.empty() ? "" : "&").append(name).append("=").append(value);
  return text;
}

}  // namespace

std::string to_basic_time(timestamp time) {
  auto text = to_rfc3339(time).substr(0, std::string_view("2026-11-21T08:00:00").size());
  std::erase_if(text, [](char c) { return c == '-' || c == ':'; });
  return text + 'Z';
}

http_client::request sign(const unsigned_request& request, const std::string& host, const std::string& region,
                          const credentials& keys, timestamp now) {
  const std::string algorithm = "AWS4-HMAC-SHA256";
  const auto time = to_basic_time(now);
  const auto body_hash = to_hex(sha256(request.body));
  auto headers = request.headers;
  headers["host"] = host;
  headers["x-amz-content-sha256"] = body_hash;
  headers["x-amz-date"] = time;
  if (!keys.session_token.empty()) headers["x-amz-security-token"] = keys.session_token;

  std::string header_lines, header_names;
  for (const auto& [name, value] : headers) {
    header_lines.append(name).append(":").append(value).append("\n");
    header_names.append(header_names.empty() ? "" : ";").append(name);
  }
  const auto path = uri_encoded(request.path, true);
  const auto query = canonical_query(request.query);
  const auto canonical_request = join({request.method, path, query, header_lines, header_names, body_hash}, "\n");

  const std::vector<std::string> scope_parts{time.substr(0, time.find('T')), region, "s3", "aws4_request"};
  const auto scope = join(scope_parts, "/");
  auto signing_key = "AWS4" + keys.secret_access_key;
  for (const auto& part : scope_parts) signing_key = access::hmac(signing_key, part);
  const auto signature =
      to_hex(access::hmac(signing_key, join({algorithm, time, scope, to_hex(sha256(canonical_request))}, "\n")));

  headers.erase("host");
  headers["authorization"] = algorithm + " Credential=" + keys.access_key_id + "/" + scope +
                             ",SignedHeaders=" + header_names + ",Signature=" + signature;
  http_client::request signed_request{request.method, query.empty() ? path : path + "?" + query};
  signed_request.headers.assign(headers.begin(), headers.end());
  signed_request.json = request.body;
  signed_request.media_type.clear();
  return signed_request;
}

}  // namespace bv::s3
