#include "protocols/s3/bucket.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "tests/protocols/s3/test_bucket.hpp"

namespace bv::s3 {
namespace {

/// Sends the responses in order, and repeats the last one.
struct scripted_storage {
  std::vector<result<http_client::answer>> responses;
  std::vector<std::string> targets = {};
  duration waited = {};

  bucket open(duration retry_time = {}) {
    return test_bucket(
        [this](const http_client::request& request) -> result<http_client::answer> {
          targets.push_back(request.target);
          return responses[std::min(targets.size(), responses.size()) - 1];
        },
        {}, retry_time, [this](const error&, duration delay) { waited += delay; });
  }
};

http_client::answer list_page(const std::string& key, const std::string& next_token) {
  return s3_response(200, "<ListBucketResult><IsTruncated>" + std::string(next_token.empty() ? "false" : "true") +
                              "</IsTruncated><NextContinuationToken>" + next_token +
                              "</NextContinuationToken><Contents><Key>" + key +
                              "</Key><Size>7</Size><LastModified>2026-11-21T08:00:00.000Z</LastModified></Contents>"
                              "</ListBucketResult>");
}

TEST_CASE("s3 bucket: temporary failures are retried a bounded number of times") {
  scripted_storage recovering{
      {s3_error_response(503, "SlowDown"), s3_error_response(400, "RequestTimeout"), s3_response(200)}};
  CHECK(recovering.open().put("key", "content").has_value());
  CHECK(recovering.targets.size() == 3);

  scripted_storage failing{{s3_response(502, "<html>")}};
  CHECK(failing.open().put("key", "content").error().code == "s3_failed");
  CHECK(failing.targets.size() == request_attempts_min);
}

constexpr std::chrono::minutes test_retry_time{10};

result<http_client::answer> refused_connection() {
  return failure(error_kind::unavailable, "connect_failed", "refused");
}

TEST_CASE("s3 bucket: a request outlasts an outage of minutes") {
  for (const auto& outage : {result<http_client::answer>(s3_error_response(503, "SlowDown")), refused_connection()}) {
    scripted_storage server{std::vector(25, outage)};
    server.responses.front() = server.responses.back() = s3_response(200);
    auto target = server.open(test_retry_time);
    REQUIRE(target.put("first", "content").has_value());
    CHECK(target.put("second", "content").has_value());
    CHECK(server.waited > std::chrono::minutes{2});
  }
}

TEST_CASE("s3 bucket: the retry time ends a request, and the next one does not wait for it again") {
  scripted_storage server{{s3_response(503)}};
  auto target = server.open(test_retry_time);
  CHECK(target.put("key", "content").error().code == "s3_failed");
  CHECK(server.waited >= test_retry_time);
  CHECK(server.waited < test_retry_time + request_retry_delays.longest);
  server.targets.clear();
  CHECK_FALSE(target.remove("key").has_value());
  CHECK(server.targets.size() == request_attempts_min);
}

TEST_CASE("s3 bucket: a wrong endpoint, wrong credentials and an unsupported request fail within seconds") {
  for (const auto& response :
       {refused_connection(), result<http_client::answer>(s3_error_response(403, "AccessDenied")),
        result<http_client::answer>(s3_error_response(501, "NotImplemented"))}) {
    scripted_storage server{{response}};
    CHECK_FALSE(server.open(test_retry_time).get("key").has_value());
    CHECK(server.waited <= std::chrono::seconds{3});
  }
}

TEST_CASE("s3 bucket: Retry-After sets the delay, up to the longest one") {
  scripted_storage server{{http_client::answer{.status = 503, .retry_after = "7"},
                           http_client::answer{.status = 429, .retry_after = "9000"}, s3_response(200)}};
  REQUIRE(server.open().get("key").has_value());
  CHECK(server.waited == std::chrono::seconds{7} + request_retry_delays.longest);
}

TEST_CASE("s3 bucket: a rejection is reported with the storage's reason, and is not retried") {
  scripted_storage server{{s3_error_response(403, "SignatureDoesNotMatch")}};
  CHECK(describe(server.open().get("key").error()) ==
        "s3_denied: the storage responded with status 403: SignatureDoesNotMatch: details (GET /shop/key)");
  CHECK(server.targets.size() == 1);
}

TEST_CASE("s3 bucket: a missing bucket is not taken for a missing object") {
  scripted_storage no_bucket{{s3_error_response(404, "NoSuchBucket")}};
  CHECK(no_bucket.open().get("key").error().code == "s3_failed");
  scripted_storage no_object{{s3_error_response(404, "NoSuchKey")}};
  CHECK(no_object.open().get("key").error().code == "s3_object_missing");
  CHECK(no_object.open().remove("key").has_value());
}

TEST_CASE("s3 bucket: an upload is completed only by a result document, not by the status 200") {
  const multipart_upload upload{"key", "1"};
  const std::vector<std::string> etags{"\"tag\""};
  for (const auto& response : {s3_error_response(200, "InternalError"), s3_response(200, "  ")}) {
    scripted_storage server{{response}};
    CHECK_FALSE(server.open().complete_upload(upload, etags, 7).has_value());
  }
  scripted_storage slow{{s3_response(200, " \n<?xml version=\"1.0\"?><CompleteMultipartUploadResult/>")}};
  CHECK(slow.open().complete_upload(upload, etags, 7).has_value());
}

TEST_CASE("s3 bucket: a completion with an unknown outcome is repeated, and then decided by the object") {
  const multipart_upload upload{"key", "1"};
  const std::vector<std::string> etags{"\"tag\""};
  const auto gone = s3_error_response(404, "NoSuchUpload");
  for (const auto& unknown : std::vector<result<http_client::answer>>{
           failure(error_kind::unavailable, "no_answer", "closed"), s3_response(200, " \n "),
           s3_error_response(200, "ServiceUnavailable")}) {
    const auto completes = [&](const http_client::answer& second, const http_client::answer& page,
                               std::uint64_t size_bytes) {
      scripted_storage server{{unknown, second, page}};
      return server.open().complete_upload(upload, etags, size_bytes).has_value();
    };
    CHECK(completes(s3_response(200, "<CompleteMultipartUploadResult/>"), s3_response(500), 7));
    CHECK(completes(gone, list_page("key", ""), 7));
    CHECK_FALSE(completes(gone, list_page("key", ""), 8));
    CHECK_FALSE(completes(gone, list_page("key2", ""), 7));
  }
}

TEST_CASE("s3 bucket: a list follows continuation tokens and ignores keys outside its prefix") {
  scripted_storage server{{list_page("a/1", "x+y"), list_page("b/2", "z"), list_page("a/3", "")}};
  const auto objects = server.open().list_objects("a/").value();
  REQUIRE(objects.size() == 2);
  CHECK(objects[1].key == "a/3");
  CHECK(objects[1].size_bytes == 7);
  CHECK(server.targets[1] == "/shop?continuation-token=x%2By&list-type=2&max-keys=200&prefix=a%2F");
}

TEST_CASE("s3 bucket: a list that does not advance or is not XML fails") {
  for (const auto& response : {list_page("a/1", "same"), s3_response(200, "Welcome")}) {
    scripted_storage server{{response}};
    CHECK(server.open().list_objects("a/").error().code == "s3_failed");
    CHECK(server.targets.size() <= 2);
  }
}

TEST_CASE("s3 bucket: a response that ignores the range is rejected") {
  scripted_storage server{{s3_response(200, "abcd")}};
  CHECK(server.open().get_range("key", 4, 4).error().code == "s3_failed");
}

TEST_CASE("s3 bucket: a stop ends the retries") {
  std::stop_source stop;
  int requests = 0;
  auto target = test_bucket(
      [&](const http_client::request&) -> result<http_client::answer> {
        ++requests;
        stop.request_stop();
        return s3_response(503);
      },
      stop.get_token());
  CHECK(target.get("key").error().code == "cancelled");
  CHECK(requests == 1);
}

}  // namespace
}  // namespace bv::s3
