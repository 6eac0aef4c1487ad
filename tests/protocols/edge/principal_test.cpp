#include "protocols/edge/principal.hpp"

#include <doctest/doctest.h>

namespace edge_tests {

using bv::edge::believed_principal;
using bv::edge::is_correlation;

TEST_CASE("principal: auth mode dev believes whom one says one is, if it can be an id") {
  for (const auto* who : {"ann", "ada+shop@example.org", "auth0|5f7c8ec7c33c6c004bbafe82", "o'neill&sons=1#2"})
    CHECK(*believed_principal(who, "X-User-Id") == who);
  for (const auto* wrong : {"", "a b", "a/b", "a,b", "a*", "a%40b", "a\"b", "\xc3\xa4"}) {
    const auto refused = believed_principal(wrong, "X-User-Id");
    REQUIRE_FALSE(refused);
    CHECK(refused.error().code == "bad_user_id");
    CHECK(refused.error().context == "X-User-Id");
  }
}

TEST_CASE("principal: a correlation is short and can be read") {
  CHECK(is_correlation("order-1/2026"));
  CHECK(is_correlation(std::string(128, 'x')));
  for (const auto& wrong :
       {std::string(), std::string(129, 'x'), std::string("a b"), std::string("\n"), std::string("\xc3\xa4")})
    CHECK_FALSE(is_correlation(wrong));
}

}  // namespace edge_tests
