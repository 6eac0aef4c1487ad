// The expected signatures are the examples of the Amazon S3 API Reference, "Signature Calculations for the Authorization
// Header". Its keys are published for this purpose, and nothing is sent.
#include "protocols/s3/signature.hpp"

#include <doctest/doctest.h>

namespace bv::s3 {
namespace {

http_client::request signed_as_in_examples(const unsigned_request& request, const std::string& session_token = {}) {
  return sign(request, "examplebucket.s3.amazonaws.com", "us-east-1",
              {"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", session_token},
              parse_rfc3339("2013-05-24T00:00:00.75Z").value());
}

std::string sent_header(const http_client::request& request, std::string_view wanted) {
  for (const auto& [name, value] : request.headers)
    if (name == wanted) return value;
  return "none";
}

std::string signature_in(const http_client::request& request) {
  const auto authorization = sent_header(request, "authorization");
  return authorization.substr(authorization.rfind('=') + 1);
}

TEST_CASE("s3 signature: Amazon's example of a GET with a range") {
  unsigned_request request{"GET", "/test.txt"};
  request.headers["range"] = "bytes=0-9";
  const auto sent = signed_as_in_examples(request);
  CHECK(sent_header(sent, "authorization") ==
        "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request,"
        "SignedHeaders=host;range;x-amz-content-sha256;x-amz-date,"
        "Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
  CHECK(sent_header(sent, "x-amz-date") == "20130524T000000Z");
  CHECK(sent_header(sent, "host") == "none");
}

TEST_CASE("s3 signature: Amazon's example of a PUT") {
  unsigned_request request{"PUT", "/test$file.text"};
  request.headers["date"] = "Fri, 24 May 2013 00:00:00 GMT";
  request.headers["x-amz-storage-class"] = "REDUCED_REDUNDANCY";
  request.body = "Welcome to Amazon S3.";
  const auto sent = signed_as_in_examples(request);
  CHECK(sent.target == "/test%24file.text");
  CHECK(sent.json == "Welcome to Amazon S3.");
  CHECK(signature_in(sent) == "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd");
}

TEST_CASE("s3 signature: Amazon's examples with a query") {
  unsigned_request lifecycle{"GET", "/"};
  lifecycle.query["lifecycle"] = "";
  CHECK(signature_in(signed_as_in_examples(lifecycle)) ==
        "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
  unsigned_request list{"GET", "/"};
  list.query["prefix"] = "J";
  list.query["max-keys"] = "2";
  CHECK(signature_in(signed_as_in_examples(list)) ==
        "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
}

TEST_CASE("s3 signature: only unreserved characters and the slashes of the path stay unencoded") {
  unsigned_request request{"GET", "/a b/c=d~"};
  request.query["token"] = "x/+=:@\xc3\xa4";
  CHECK(signed_as_in_examples(request).target == "/a%20b/c%3Dd~?token=x%2F%2B%3D%3A%40%C3%A4");
}

TEST_CASE("s3 signature: a session token is sent and signed") {
  const auto sent = signed_as_in_examples({"GET", "/"}, "temporary");
  CHECK(sent_header(sent, "x-amz-security-token") == "temporary");
  CHECK(sent_header(sent, "authorization").find(";x-amz-security-token,") != std::string::npos);
}

}  // namespace
}  // namespace bv::s3
