#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "base/backoff.hpp"
#include "base/result.hpp"
#include "protocols/s3/object_store.hpp"
#include "protocols/s3/signature.hpp"

namespace bv::s3 {

/// A request that fails temporarily gets this many attempts, however short the retry time is.
inline constexpr unsigned request_attempts_min = 5;
inline constexpr backoff request_retry_delays{std::chrono::milliseconds{200}, std::chrono::seconds{20}};
/// A page with this many entries stays within the XML parser's limit on elements.
inline constexpr std::size_t page_entries_max = 200;
inline constexpr std::size_t list_pages_max = 5000;

/// Called before each retry, with the failure and the time until the next attempt.
using retry_listener = std::function<void(const error& cause, duration delay)>;
/// "retrying in 3 s: CAUSE"
std::string retry_text(const error& cause, duration delay);

/// Returns early when a stop is requested.
void wait_unless_stopped(duration delay, const std::stop_token& stop);

struct bucket_options {
  std::string host;  ///< the value of the Host header
  std::string path;  ///< "/BUCKET", or empty if the host names the bucket
  std::string region;
  std::function<result<credentials>()> read_credentials;  ///< called for each request, so that they can be rotated
  std::function<result<http_client::answer>(const http_client::request&)> send;
  std::function<timestamp()> now;
  std::stop_token stop = {};
  duration retry_time = {};  ///< for how long one request is repeated
  retry_listener on_retry = {};
  std::function<void(duration, const std::stop_token&)> wait = wait_unless_stopped;
};

/// Blocking requests to one bucket. One thread at a time.
///
/// A request that fails temporarily is repeated for the retry time. It gets only `request_attempts_min` attempts if the
/// storage has never responded, because the endpoint may be wrong, or if the previous request used up the retry time,
/// so that the cleanup after a failure does not wait again.
///
/// Errors: `s3_denied`, `s3_object_missing` (kind not_found), `s3_failed`, `cancelled`, and those of the credentials.
class bucket final : public object_store {
 public:
  explicit bucket(bucket_options options) : options_(std::move(options)) {}

  result<void> put(const std::string& key, bytes_view content) override;
  result<bytes> get(const std::string& key) override;
  result<bytes> get_range(const std::string& key, std::uint64_t offset, std::uint64_t size_bytes) override;
  result<void> remove(const std::string& key) override;

  result<std::vector<stored_object>> list_objects(const std::string& prefix) override;
  result<std::vector<std::string>> list_folders(const std::string& prefix) override;

  result<multipart_upload> start_upload(const std::string& key) override;
  result<std::string> put_part(const multipart_upload& upload, std::size_t number, bytes_view content) override;
  result<void> complete_upload(const multipart_upload& upload, const std::vector<std::string>& etags,
                               std::uint64_t size_bytes) override;
  result<void> abort_upload(const multipart_upload& upload) override;
  result<std::vector<multipart_upload>> list_uploads(const std::string& prefix) override;

 private:
  struct listing {
    std::vector<stored_object> objects;
    std::vector<std::string> folders;
  };

  enum class availability : std::uint8_t { unknown, responding, given_up };
  struct attempt {
    result<http_client::answer> outcome;
    bool is_temporary_failure = false;
    duration retry_after = {};  ///< as the storage demands
  };

  result<listing> list(std::map<std::string, std::string> query);
  /// `request.path` is the object's key, or empty for the bucket itself.
  result<http_client::answer> call(unsigned_request request);
  attempt send_once(const unsigned_request& request, const std::string& description);

  bucket_options options_;
  availability availability_ = availability::unknown;
};

}  // namespace bv::s3
