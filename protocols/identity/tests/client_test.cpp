#include "protocols/identity/contracts/client.hpp"

#include "include/bitvelocity/testing.hpp"
#include "protocols/identity_aggregates.hpp"

namespace bv::identity::client {
namespace {

using namespace bv::test;
using namespace std::chrono_literals;

struct story : scenario<contract> {
  story() : scenario(make_client(), "bv_client", "x") {}
};

TEST_CASE("client: registered anew it is the same one, unless it was removed") {
  story it;
  it.when(remove{}).without_effect().when(register_{{"one"}}).then({registered{{"one"}, start}});
  it.at(start + 1s).when(register_{{"one"}}).without_effect().when(register_{{"two"}});
  CHECK(it.now_held().since == start);
  it.when(remove{}).then({removed{}}).when(register_{{"two"}});
  CHECK(it.now_held().since == start + 1s);
}

}  // namespace
}  // namespace bv::identity::client
