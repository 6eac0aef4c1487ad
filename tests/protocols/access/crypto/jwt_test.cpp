// covers: protocols/access/crypto/signature_key.cpp
#include "protocols/access/crypto/jwt.hpp"

#include <doctest/doctest.h>

#include "base/text/text_file.hpp"
#include "tests/roots.hpp"

namespace bv::access {
namespace {

json::object rfc_examples() {
  return parse_object(
             read_text_file(std::string(bv::test::source_root()) + "/tests/protocols/access/crypto/rfc_examples.json",
                            1 << 20)
                 .value())
      .value();
}

bool counts(std::string_view token, const std::vector<signature_key>& keys) {
  return jws::read(token).and_then([&](const jws& it) { return it.check_signature(keys); }).has_value();
}

TEST_CASE(
    "jwt: the examples of RFC 7515, 7520 and 8037 count, but for those without a public key; and none with another "
    "letter") {
  const auto examples = rfc_examples();
  REQUIRE(examples.at("tokens").as_array().size() == 9);
  for (const auto& each : examples.at("tokens").as_array()) {
    const auto& one = each.as_object();
    INFO(text_in(one, "from"));
    const auto keys = read_key_set(json::serialize(json::object{{"keys", json::array{one.at("key")}}}),
                                   one.contains("rsa") ? text_in(one, "rsa") : "RS256")
                          .value();
    const auto token = text_in(one, "token");
    CHECK(counts(token, keys) == truth_in(one, "counts"));
    // From the end: the last letter has bits to spare.
    for (auto at = token.size() - 1; at < token.size(); at -= 11) {
      auto changed = token;
      ++changed[at];
      CHECK_FALSE(counts(changed, keys));
    }
    if (one.contains("rsa")) CHECK_FALSE(counts(token, {signature_key::from_jwk(one.at("key").as_object()).value()}));
  }
}

TEST_CASE("jwt: the key set of RFC 7517 has one key for signatures; thumbprints are those of RFC 7638 and 8037") {
  const auto examples = rfc_examples();
  const auto keys = read_key_set(json::serialize(examples.at("RFC 7517 A.1"))).value();
  REQUIRE(keys.size() == 1);
  CHECK(keys[0].id() == "2011-04-29");
  CHECK(keys[0].thumbprint() == "NzbLsXh8uDCcd-6MNwXF4W_7noWXFZAfHkxZsRGC9Xs");
  CHECK(signature_key::from_jwk(examples.at("tokens").at(8).at("key").as_object())->thumbprint() ==
        "kPrK_qmxVWaYVA9wwBF6Iuo3vVzz7TxHCTwXBygrS4k");
}

TEST_CASE("jwt: a key that is weak, off its curve, or for another algorithm than it says is none") {
  const auto examples = rfc_examples();
  const auto with = [&](std::size_t example, const char* member, const std::string& value) {
    auto jwk = examples.at("tokens").at(example).at("key").as_object();
    jwk[member] = value;
    return signature_key::from_jwk(jwk).has_value();
  };
  CHECK(with(0, "alg", "PS256"));
  CHECK_FALSE(with(0, "n", std::string(172, 'x')));
  CHECK_FALSE(with(0, "e", "AQ"));
  CHECK_FALSE(with(0, "alg", "HS256"));
  CHECK_FALSE(with(1, "alg", "ES384"));
  CHECK_FALSE(with(1, "y", "f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU"));
}

}  // namespace
}  // namespace bv::access
