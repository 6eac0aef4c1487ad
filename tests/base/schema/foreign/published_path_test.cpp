#include "base/schema/foreign/published_path.hpp"

#include <doctest/doctest.h>

namespace bv::schema {

TEST_CASE("published path: a domain's contract keeps the path that it was released with") {
  CHECK(published_path("actors/shop/commerce/contracts/cart.capnp") == "actors/commerce/cart.capnp");
  CHECK(published_path("protocols/identity/contracts/login.capnp") == "protocols/schema/identity/login.capnp");
  CHECK(published_path("protocols/webhook/domain/contracts/endpoint.capnp") ==
        "protocols/schema/webhooks/endpoint.capnp");
  CHECK(published_path("protocols/notifications/domain/contracts/letter.capnp") ==
        "protocols/schema/post/letter.capnp");
}

TEST_CASE("published path: other contracts are published under their own path") {
  for (const std::string path : {"", "show.capnp", "contracts/card.capnp", "protocols/schema/common.capnp",
                                 "actors/domains/show.capnp", "shop/actors/domains/a/contracts/b.capnp"})
    CHECK(published_path(path) == path);
}

}  // namespace bv::schema
