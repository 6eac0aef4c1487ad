#include "protocols/identity/contracts/grant.hpp"

#include "include/bitvelocity/testing.hpp"
#include "protocols/identity_aggregates.hpp"

namespace bv::identity::grant {
namespace {

using namespace bv::test;
using namespace std::chrono_literals;

struct story : scenario<contract> {
  story() : scenario(make_grant(), "bv_grant", "x") {}
};

const approval by_ada{.person = "ada"};
constexpr timestamp zero = test::start;

story redeemed_code() {
  story it;
  it.given({started{kind::code, {}, zero + 60s}, approved{by_ada, "app"}, redeemed{zero + 1h}});
  return it;
}

TEST_CASE("grant: a used refresh token is no theft for 30 s, and then it ends the family") {
  auto it = redeemed_code();
  it.when(refresh{0, 3600}).then({rotated{{0, zero}, zero + 1h}});
  it.at(zero + 20s).when(refresh{1, 3600}).then({rotated{{1, zero + 20s}, zero + 1h + 20s}});
  it.at(zero + 30s - 1ns).when(refresh{0, 3600}).without_effect();
  it.at(zero + 30s).when(refresh{1, 3600}).without_effect();
  it.when(refresh{0, 3600}).then({ended{"refresh_token_reused", "ada"}}).when(refresh{2, 3600}).rejected("grant_over");
}

TEST_CASE("grant: a code that is shown again ends it, and so does time") {
  redeemed_code().when(redeem{3600}).then({ended{"code_reused", "ada"}});
  redeemed_code().at(zero + 1h).when(refresh{0, 3600}).rejected("grant_over");
}

TEST_CASE("grant: a device waits for one approval") {
  story it;
  it.when(grant::start{kind::device, {"tv"}, {}, 600}).then({started{kind::device, {"tv"}, zero + 600s}});
  it.when(grant::start{}).rejected("grant_exists").when(redeem{60}).rejected("grant_pending");
  it.when(approve{by_ada}).then({approved{by_ada, "tv"}}).when(approve{{.person = "eve"}}).rejected("grant_over");
  it.when(redeem{60}).then({redeemed{zero + 60s}});
  it.when(revoke{"lost"}).then({ended{"lost", "ada"}}).when(revoke{"again"}).without_effect();
}

}  // namespace
}  // namespace bv::identity::grant
