#pragma once

#include <utility>

#include "protocols/s3/bucket.hpp"

namespace bv::s3 {

using test_transport = std::function<result<http_client::answer>(const http_client::request&)>;

/// The bucket `shop`, without a socket. Its delays take no time, but count towards `retry_time`.
inline bucket test_bucket(test_transport send, std::stop_token stop = {}, duration retry_time = {},
                          retry_listener on_retry = {}) {
  return bucket(bucket_options{.host = "storage.invalid",
                               .path = "/shop",
                               .region = "local",
                               .read_credentials = []() -> result<credentials> {
                                 return credentials{"id", "secret"};
                               },
                               .send = std::move(send),
                               .now = [] { return timestamp{}; },
                               .stop = std::move(stop),
                               .retry_time = retry_time,
                               .on_retry = std::move(on_retry),
                               .wait = [](duration, const std::stop_token&) {}});
}

inline http_client::answer s3_response(unsigned status, std::string body = {}) {
  return {.status = status, .etag = "\"tag\"", .body = std::move(body)};
}

inline http_client::answer s3_error_response(unsigned status, const std::string& code) {
  return s3_response(status, "<Error><Code>" + code + "</Code><Message>details</Message></Error>");
}

}  // namespace bv::s3
