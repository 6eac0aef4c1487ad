#include "actors/shared/stripe/signature.hpp"

#include <doctest/doctest.h>

#include <random>
#include <string>

using namespace bv;
using namespace std::chrono_literals;

namespace {

// Made by Stripe's own client.
const std::string event = R"({"id":"evt_1"})", signed_at = "t=1795248000";
const std::string proof = "v1=d02100824fc8814d5ae7ef2065ff7cda379de444c04853f2101d4ac068d62ddc";
constexpr timestamp then{1'795'248'000'000'000'000};

std::string verdict(const std::string& header, const std::string& body = event, timestamp now = then) {
  const auto checked = stripe::check_signature(header, body, "whsec_example", now);
  return checked ? "good" : checked.error().code;
}

}  // namespace

TEST_CASE("stripe signature: one of several is enough, for five minutes") {
  const auto header = signed_at + ",v1=00," + proof + ",v0=11";
  CHECK(verdict(header) == "good");
  CHECK(verdict(header, event, then + 5min) == "good");
  CHECK(verdict(header, event, then + 301s) == "signature_stale");
  CHECK(verdict(header, event, then - 301s) == "signature_stale");
}

TEST_CASE("stripe signature: without its time, or under another scheme, it is none") {
  for (const auto& header : {std::string(), signed_at, proof, signed_at + ",v1=", signed_at + ",v0" + proof.substr(2)})
    CHECK(verdict(header) == "signature_invalid");
}

TEST_CASE("stripe signature: no byte of header or body can be changed") {
  std::mt19937 lots(23);
  for (int round = 0; round < 2000; ++round) {
    auto header = signed_at + "," + proof, body = event;
    auto& text = round % 2 == 0 ? header : body;
    text[lots() % text.size()] ^= static_cast<char>(1 + lots() % 255);
    REQUIRE_MESSAGE(verdict(header, body) == "signature_invalid", header, " ", body);
  }
}
