#include "protocols/notifications/push_cipher.hpp"

#include <doctest/doctest.h>

#include "base/base64url.hpp"

namespace bv::notifications {
namespace {

using namespace std::string_literals;

bytes of(std::string_view text) {
  bytes data;
  REQUIRE(from_base64url(text, data));
  return data;
}

// RFC 8291, appendix A.
push_keys browser_of_rfc() {
  return {of("BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4"),
          of("BTBZMqHH6r4Tts7J_aSIgg")};
}
push_chance chance_of_rfc() {
  const auto before = "\x30\x31\x02\x01\x01\x04\x20"s,
             curve = "\xa0\x0a\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07"s;  // RFC 5915
  return {before + of("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw") + curve, of("DGv6ra1nlYgDCS1FRnbzlw")};
}

TEST_CASE("push: the example of RFC 8291 comes out byte for byte") {
  CHECK(to_base64url(
            encrypt_push("When I grow up, I want to be a watermelon", browser_of_rfc(), chance_of_rfc()).value()) ==
        "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_"
        "c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A"
        "_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN");
}

TEST_CASE("push: the longest message fills 4096 bytes; a point off the curve is refused") {
  CHECK(encrypt_push(bytes(push_size_bytes_max, 'x'), browser_of_rfc(), chance_of_rfc()).value().size() == 4096);
  CHECK_FALSE(encrypt_push(bytes(push_size_bytes_max + 1, 'x'), browser_of_rfc(), chance_of_rfc()));
  auto off = browser_of_rfc();
  off.public_key.back() ^= 1;
  const auto refused = encrypt_push("x", off, chance_of_rfc());
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == "bad_push_key");
}

}  // namespace
}  // namespace bv::notifications
