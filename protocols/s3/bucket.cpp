#include "protocols/s3/bucket.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <random>

#include "base/config/texts.hpp"
#include "base/text/base64.hpp"
#include "protocols/xml/xml.hpp"

namespace bv::s3 {
namespace {

constexpr std::size_t s3_document_size_bytes_max = std::size_t{1} << 20;
constexpr std::size_t s3_error_text_size_bytes_max = 400;
constexpr unsigned status_range_not_satisfiable = 416, status_not_implemented = 501;
constexpr std::array<std::string_view, 6> temporary_s3_codes{"BadDigest",      "InternalError",      "OperationAborted",
                                                             "RequestTimeout", "ServiceUnavailable", "SlowDown"};

tl::unexpected<error> invalid_s3_response(const std::string& reason) {
  return failure(error_kind::unavailable, "s3_failed", "the storage sent an invalid response: " + reason);
}

result<soap::xml_element> parse_s3_xml(std::string_view body) {
  // A server may send white space to keep the connection open while it joins the parts of an upload.
  body.remove_prefix(std::min(body.size(), body.find_first_not_of(" \t\r\n")));
  return soap::parse_xml(body, {}, s3_document_size_bytes_max);
}

result<soap::xml_element> parse_s3_document(std::string_view body, std::string_view root) {
  auto document = parse_s3_xml(body);
  if (!document) return invalid_s3_response(document.error().message);
  if (document->name != root) return invalid_s3_response("it is not a " + std::string(root));
  return document;
}

struct s3_rejection {
  unsigned status = 0;
  std::string code = {}, message = {};
  bool is_truncated = false;

  [[nodiscard]] bool is_temporary() const {
    return is_truncated || (status >= 500 && status != status_not_implemented) || status == 429 || status == 408 ||
           std::ranges::count(temporary_s3_codes, code) > 0;
  }

  [[nodiscard]] error to_error(const std::string& request) const {
    auto text = "the storage responded with status " + std::to_string(status);
    for (const auto* detail : {&code, &message})
      if (!detail->empty() && detail->size() <= s3_error_text_size_bytes_max)
        text.append(": ").append(config::printable(*detail));
    if (status == 401 || status == 403) return {error_kind::forbidden, "s3_denied", text, request};
    if (code == "NoSuchKey" || code == "NoSuchUpload")
      return {error_kind::not_found, "s3_object_missing", text, request};
    return {error_kind::unavailable, "s3_failed", text, request};
  }
};

/// Completing an upload can fail after the server has sent the status 200, so the body of a POST is checked too.
std::optional<s3_rejection> rejection_in(const http_client::answer& response, const std::string& method) {
  const bool is_accepted = response.status / 100 == 2 || response.status == status_range_not_satisfiable;
  if (is_accepted && method != "POST") return std::nullopt;
  const auto document = parse_s3_xml(response.body);
  if (document && document->name == "Error")
    return s3_rejection{response.status, std::string(document->value_of("Code")),
                        std::string(document->value_of("Message"))};
  if (!is_accepted) return s3_rejection{response.status};
  if (document) return std::nullopt;
  return s3_rejection{.status = response.status, .message = "the body ends before the result", .is_truncated = true};
}

/// A bucket with Object Lock requires Content-MD5. OpenSSL has no MD5 in FIPS mode.
std::map<std::string, std::string> content_headers(bytes_view content, const char* media_type) {
  std::map<std::string, std::string> headers{{"content-type", media_type}};
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  if (EVP_Digest(content.data(), content.size(), digest.data(), &size, EVP_md5(), nullptr) == 1)
    headers["content-md5"] = to_base64(bytes(digest.begin(), digest.begin() + size));
  return headers;
}

result<stored_object> parse_stored_object(const soap::xml_element& entry) {
  const auto modified_at = parse_rfc3339(entry.value_of("LastModified"));
  const auto size = entry.value_of("Size");
  stored_object object{std::string(entry.value_of("Key")), 0, modified_at.value_or(timestamp{})};
  if (!modified_at || std::from_chars(size.data(), size.data() + size.size(), object.size_bytes).ec != std::errc{})
    return invalid_s3_response("a listed object has no size or time");
  return object;
}

result<void> unless_missing(const result<http_client::answer>& response) {
  if (response || response.error().kind == error_kind::not_found) return {};
  return failure(response.error());
}

}  // namespace

std::string retry_text(const error& cause, duration delay) {
  return "retrying in " + std::to_string(std::chrono::ceil<std::chrono::seconds>(delay).count()) +
         " s: " + describe(cause);
}

void wait_unless_stopped(duration delay, const std::stop_token& stop) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait_for(lock, stop, delay, [] { return false; });
}

bucket::attempt bucket::send_once(const unsigned_request& request, const std::string& description) {
  const auto keys = options_.read_credentials();
  // Credentials that were readable earlier may be in rotation, or in a Vault that is restarting.
  if (!keys) return {failure(keys.error()), availability_ == availability::responding};
  auto response = options_.send(sign(request, options_.host, options_.region, *keys, options_.now()));
  if (!response) return {failure(error_kind::unavailable, "s3_failed", response.error().message, description), true};
  const auto rejection = rejection_in(*response, request.method);
  const bool is_temporary = rejection && rejection->is_temporary();
  if (!is_temporary || availability_ == availability::unknown) availability_ = availability::responding;
  if (!rejection) return {std::move(response)};
  const auto pause = response->pause_wanted(options_.now()).value_or(std::chrono::seconds{0});
  return {failure(rejection->to_error(description)), is_temporary,
          std::min(pause, std::chrono::ceil<std::chrono::seconds>(request_retry_delays.longest))};
}

result<http_client::answer> bucket::call(unsigned_request request) {
  const bool is_for_bucket = request.path.empty();
  request.path = options_.path + (is_for_bucket && !options_.path.empty() ? "" : "/") + request.path;
  const auto description = request.method + " " + request.path;
  const auto started_at = options_.now();
  duration waited{};  // bounds the attempts even if the clock is set back
  for (unsigned attempts = 1; !options_.stop.stop_requested(); ++attempts) {
    auto last = send_once(request, description);
    if (!last.is_temporary_failure) return std::move(last.outcome);
    if (options_.stop.stop_requested()) break;
    const bool has_time = availability_ == availability::responding &&
                          std::max<duration>(waited, options_.now() - started_at) < options_.retry_time;
    if (!has_time && attempts >= request_attempts_min) {
      availability_ = availability::given_up;
      return std::move(last.outcome);
    }
    const auto delay =
        std::max(jittered(request_retry_delays.after(attempts), std::random_device{}()), last.retry_after);
    if (options_.on_retry) options_.on_retry(last.outcome.error(), delay);
    options_.wait(delay, options_.stop);
    waited += delay;
  }
  return failure(error_kind::unavailable, "cancelled", "the request to the storage was cancelled", description);
}

result<void> bucket::put(const std::string& key, bytes_view content) {
  BV_TRY(call({"PUT", key, {}, content_headers(content, "application/octet-stream"), content}));
  return {};
}

result<bytes> bucket::get(const std::string& key) {
  BV_ASSIGN(auto response, call({"GET", key}));
  return std::move(response.body);
}

result<bytes> bucket::get_range(const std::string& key, std::uint64_t offset, std::uint64_t size_bytes) {
  unsigned_request request{"GET", key};
  request.headers["range"] = "bytes=" + std::to_string(offset) + "-" + std::to_string(offset + size_bytes - 1);
  BV_ASSIGN(auto response, call(std::move(request)));
  if (response.status == status_range_not_satisfiable) return bytes();
  if (response.body.size() > size_bytes || (response.status != 206 && offset != 0))
    return invalid_s3_response("it is not the requested range");
  return std::move(response.body);
}

result<void> bucket::remove(const std::string& key) { return unless_missing(call({"DELETE", key})); }

result<bucket::listing> bucket::list(std::map<std::string, std::string> query) {
  query["list-type"] = "2";
  query["max-keys"] = std::to_string(page_entries_max);
  const auto prefix = query["prefix"];
  listing found;
  for (std::size_t pages = 0; pages < list_pages_max; ++pages) {
    BV_ASSIGN(const auto response, call({"GET", "", query}));
    BV_ASSIGN(const auto page, parse_s3_document(response.body, "ListBucketResult"));
    // Callers delete what is listed, so an entry outside the prefix must not reach them.
    for (const auto& entry : page.children) {
      if (entry.name == "Contents" && entry.value_of("Key").starts_with(prefix)) {
        BV_ASSIGN(auto object, parse_stored_object(entry));
        found.objects.push_back(std::move(object));
      } else if (entry.name == "CommonPrefixes" && entry.value_of("Prefix").starts_with(prefix)) {
        const auto folder = entry.value_of("Prefix").substr(prefix.size());
        found.folders.emplace_back(folder.substr(0, folder.find('/')));
      }
    }
    if (page.value_of("IsTruncated") != "true") return found;
    const std::string token(page.value_of("NextContinuationToken"));
    if (token.empty() || std::exchange(query["continuation-token"], token) == token)
      return invalid_s3_response("a truncated list has no new continuation token");
  }
  return invalid_s3_response("a list has more than " + std::to_string(list_pages_max) + " pages");
}

result<std::vector<stored_object>> bucket::list_objects(const std::string& prefix) {
  std::map<std::string, std::string> query;
  query["prefix"] = prefix;
  BV_ASSIGN(auto found, list(std::move(query)));
  return std::move(found.objects);
}

result<std::vector<std::string>> bucket::list_folders(const std::string& prefix) {
  std::map<std::string, std::string> query;
  query["prefix"] = prefix;
  query["delimiter"] = "/";
  BV_ASSIGN(auto found, list(std::move(query)));
  return std::move(found.folders);
}

result<multipart_upload> bucket::start_upload(const std::string& key) {
  unsigned_request request{"POST", key};
  request.query["uploads"] = "";
  BV_ASSIGN(const auto response, call(std::move(request)));
  BV_ASSIGN(const auto document, parse_s3_document(response.body, "InitiateMultipartUploadResult"));
  if (document.value_of("UploadId").empty()) return invalid_s3_response("it has no upload ID");
  return multipart_upload{key, std::string(document.value_of("UploadId"))};
}

result<std::string> bucket::put_part(const multipart_upload& upload, std::size_t number, bytes_view content) {
  unsigned_request request{"PUT", upload.key, {}, content_headers(content, "application/octet-stream"), content};
  request.query["partNumber"] = std::to_string(number);
  request.query["uploadId"] = upload.id;
  BV_ASSIGN(auto response, call(std::move(request)));
  if (response.etag.empty() || !soap::is_xml_text(response.etag)) return invalid_s3_response("a part has no ETag");
  return std::move(response.etag);
}

result<void> bucket::complete_upload(const multipart_upload& upload, const std::vector<std::string>& etags,
                                     std::uint64_t size_bytes) {
  std::string body = R"(<CompleteMultipartUpload xmlns="http://s3.amazonaws.com/doc/2006-03-01/">)";
  for (std::size_t i = 0; i < etags.size(); ++i)
    body.append("<Part>")
        .append(soap::text_element("PartNumber", std::to_string(i + 1)))
        .append(soap::text_element("ETag", etags[i]))
        .append("</Part>");
  body += "</CompleteMultipartUpload>";
  unsigned_request request{"POST", upload.key, {}, content_headers(body, "application/xml"), body};
  request.query["uploadId"] = upload.id;
  const auto confirmation = call(std::move(request)).and_then([](const http_client::answer& response) {
    return parse_s3_document(response.body, "CompleteMultipartUploadResult");
  });
  if (confirmation) return {};
  // An attempt whose response was lost may have completed it. Later ones then get NoSuchUpload.
  BV_ASSIGN(const auto objects, list_objects(upload.key));
  for (const auto& object : objects)
    if (object.key == upload.key && object.size_bytes == size_bytes) return {};
  return failure(confirmation.error());
}

result<void> bucket::abort_upload(const multipart_upload& upload) {
  unsigned_request request{"DELETE", upload.key};
  request.query["uploadId"] = upload.id;
  return unless_missing(call(std::move(request)));
}

result<std::vector<multipart_upload>> bucket::list_uploads(const std::string& prefix) {
  unsigned_request request{"GET", ""};
  request.query["uploads"] = "";
  request.query["prefix"] = prefix;
  request.query["max-uploads"] = std::to_string(page_entries_max);
  BV_ASSIGN(const auto response, call(std::move(request)));
  BV_ASSIGN(const auto page, parse_s3_document(response.body, "ListMultipartUploadsResult"));
  std::vector<multipart_upload> uploads;
  for (const auto& entry : page.children)
    if (entry.name == "Upload" && entry.value_of("Key").starts_with(prefix))
      uploads.push_back({std::string(entry.value_of("Key")), std::string(entry.value_of("UploadId")),
                         parse_rfc3339(entry.value_of("Initiated")).value_or(timestamp{})});
  return uploads;
}

}  // namespace bv::s3
