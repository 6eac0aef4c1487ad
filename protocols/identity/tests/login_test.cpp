#include "protocols/identity/contracts/login.hpp"

#include "include/bitvelocity/testing.hpp"
#include "protocols/identity_aggregates.hpp"

namespace bv::identity::login {
namespace {

using namespace bv::test;
using namespace std::chrono_literals;

struct story : scenario<contract> {
  story() : scenario(make_login(), "bv_login", "x") {}
};

TEST_CASE("login: an address is who has claimed it first, until he is replaced or lets go") {
  story it;
  it.when(claim{"ada", ""}).then({claimed{"ada"}}).when(claim{"eve", ""}).without_effect();
  it.when(claim{"bob", "ada"}).then({claimed{"bob"}}).when(release{"ada"}).without_effect();
  it.when(release{"bob"}).then({released{}});
}

}  // namespace
}  // namespace bv::identity::login
