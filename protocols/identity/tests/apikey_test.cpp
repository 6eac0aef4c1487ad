#include "protocols/identity/contracts/apikey.hpp"

#include "include/bitvelocity/testing.hpp"
#include "protocols/identity_aggregates.hpp"

namespace bv::identity::apikey {
namespace {

using namespace bv::test;
using namespace std::chrono_literals;

struct story : scenario<contract> {
  story() : scenario(make_apikey(), "bv_apikey", "x") {}
};

TEST_CASE("apikey: its use is noted now and then, until it is revoked") {
  story it;
  it.when(revoke{}).rejected("key_unknown", error_kind::not_found);
  it.when(create{.owner = "ada"}).when(create{.owner = "eve"}).rejected("key_exists");
  it.when(note_use{}).then({used{start}}).at(start + 1min).when(note_use{}).without_effect();
  it.at(start + 5min).when(note_use{}).then({used{start + 5min}});
  it.when(revoke{}).then({revoked{}}).at(start + 1h).when(note_use{}).without_effect();
}

}  // namespace
}  // namespace bv::identity::apikey
