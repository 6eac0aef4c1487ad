#include <algorithm>
#include <array>

#include "base/sha256.hpp"
#include "base/text/percent.hpp"
#include "base/text/split.hpp"
#include "sagas/engine/http/header_names.hpp"
#include "sagas/engine/http/http_call.hpp"

namespace bv::sagas {
namespace {

tl::unexpected<error> invalid_request(std::string message) {
  return failure(error_kind::invalid, "http_request_invalid", std::move(message));
}

bool is_alphanumeric(char letter) {
  return (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') || (letter >= '0' && letter <= '9');
}

bool consists_of(std::string_view text, std::string_view punctuation) {
  return std::ranges::all_of(
      text, [&](char letter) { return is_alphanumeric(letter) || punctuation.find(letter) != std::string_view::npos; });
}

/// Some servers decode a path, treat a backslash as a slash, or drop ";parameters" before they resolve "..".
bool has_dot_segment(std::string decoded_path) {
  std::ranges::replace(decoded_path, '\\', '/');
  return std::ranges::any_of(split(decoded_path, '/'), [](const std::string& segment) {
    const auto name = segment.substr(0, segment.find(';'));
    return name == "." || name == "..";
  });
}

result<void> check_path(std::string_view target) {
  if (!target.starts_with('/'))
    return invalid_request("the path must start with '/'; it is relative to the service's URL");
  if (target.size() > http_path_size_max)
    return invalid_request("the path must not exceed " + std::to_string(http_path_size_max) + " characters");
  if (!consists_of(target, "-._~!$&'()*+,;=:@/?%[]") || !percent_decoded(target))
    return invalid_request(
        "the path has a character that must be percent-encoded; pass the path as a list of segments");
  const auto path = target.substr(0, target.find('?'));
  if (path.find("//") != std::string_view::npos) return invalid_request("the path has an empty segment");
  if (has_dot_segment(percent_decoded(path).value_or("")))
    return invalid_request("the path must not have a segment '.' or '..'");
  return {};
}

}  // namespace

std::string http_path(const std::vector<std::string>& segments, const http_query& query) {
  std::string path;
  for (const auto& segment : segments) {
    // An empty last segment must not address the parent collection, so it also becomes "//".
    path += segment.empty() ? "//" : "/";
    append_percent_encoded(path, segment);
  }
  return with_query(path.empty() ? "/" : path, query);
}

std::string with_query(std::string path, const http_query& query) {
  for (const auto& [name, value] : query) {
    path += path.find('?') == std::string::npos ? '?' : '&';
    append_percent_encoded(path, name);
    path += '=';
    append_percent_encoded(path, value);
  }
  return path;
}

result<void> check_header(std::string_view name, std::string_view value) {
  if (name.empty() || !consists_of(name, "!#$%&'*+-.^_`|~"))
    return invalid_request("a header name must consist of letters, digits and characters such as '-'");
  if (is_connection_header(lowercase_header_name(name)))
    return invalid_request("the header " + std::string(name) + " is set by the node");
  if (!std::ranges::all_of(value, [](char letter) { return (letter >= ' ' && letter <= '~') || letter == '\t'; }))
    return invalid_request("the value of the header " + std::string(name) + " must be printable ASCII on one line");
  return {};
}

result<http_header> parse_header(std::string_view line, bool of_request) {
  const auto colon = line.find(':');
  if (colon == std::string_view::npos) return invalid_request("a header must have the form \"Name: value\"");
  const auto value = line.substr(std::min(line.find_first_not_of(' ', colon + 1), line.size()));
  if (of_request) BV_TRY(check_header(line.substr(0, colon), value));
  return http_header{std::string(line.substr(0, colon)), std::string(value)};
}

result<void> check_request(const http_request& request) {
  constexpr std::array<std::string_view, 5> methods{"GET", "POST", "PUT", "PATCH", "DELETE"};
  if (std::ranges::find(methods, request.method) == methods.end())
    return invalid_request("the method must be GET, POST, PUT, PATCH or DELETE");
  BV_TRY(check_path(request.path));
  std::size_t headers_size_bytes = 0;
  for (const auto& header : request.headers) {
    BV_TRY(check_header(header.name, header.value));
    headers_size_bytes += header.name.size() + header.value.size();
  }
  if (request.headers.size() > http_headers_max || headers_size_bytes > http_headers_size_bytes_max)
    return invalid_request("a request can have " + std::to_string(http_headers_max) + " headers of " +
                           std::to_string(http_headers_size_bytes_max) + " bytes in total");
  if (request.method == "GET" && !request.body.empty()) return invalid_request("a GET request cannot have a body");
  return {};
}

std::string label_of(const http_request& request) {
  return request.method + " " + request.path.substr(0, request.path.find('?'));
}

call to_http(std::string service, const http_request& request) {
  const auto checked = check_request(request);
  call made = checked ? call{call::target::http, {}, {}, encode(request)} : failed_call(checked.error());
  made.to = call::target::http;
  made.name = std::move(service);
  made.label = label_of(request);
  return made;
}

std::optional<std::string_view> find_header(const std::vector<http_header>& headers, std::string_view name) {
  const auto wanted = lowercase_header_name(name);
  for (const auto& header : headers)
    if (lowercase_header_name(header.name) == wanted) return header.value;
  return std::nullopt;
}

std::string http_idempotency_key(std::string_view tenant, std::string_view call_key) {
  // A tenant's name has no slash, so different pairs give different texts.
  auto key = to_hex(sha256(std::string(tenant).append("/").append(call_key))).substr(0, 32);
  key[12] = '4';  // the version and the variant that validators of UUIDs accept (RFC 9562)
  key[16] = '8';
  for (const std::size_t position : {20U, 16U, 12U, 8U}) key.insert(position, 1, '-');
  return key;
}

}  // namespace bv::sagas
