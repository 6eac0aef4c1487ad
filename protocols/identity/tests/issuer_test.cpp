#include "protocols/identity/contracts/issuer.hpp"

#include "include/bitvelocity/testing.hpp"
#include "protocols/identity_aggregates.hpp"

namespace bv::identity::issuer {
namespace {

using namespace bv::test;
using namespace std::chrono_literals;

struct story : scenario<contract> {
  story() : scenario(make_issuer(), "bv_issuer", "x") {}
};

add_keys one(const char* id, timestamp from, bool alone = false) { return {"file", {{id, "ES256", "", from}}, alone}; }
keys_added added(const add_keys& wish) { return {wish.key_file, wish.keys}; }

TEST_CASE("issuer: a key stays for a day after the next one has begun to sign") {
  story it;
  it.given({added(one("a", start)), added(one("b", start + 1h))});
  it.at(start + 24h).when(one("c", start + 25h)).then({added(one("c", start + 25h))});
  it.at(start + 25h).when(one("d", start + 26h)).then({added(one("d", start + 26h)), keys_dropped{{"a"}}});
  it.when(one("e", start, true)).then({added(one("e", start)), keys_dropped{{"b", "c", "d"}}});
  it.when(add_keys{"another file", {}, true}).rejected("wrong_key_file");
}

TEST_CASE("issuer: the key of retained data is destroyed when its period ends") {
  story it;
  const expiring_key key{"default", "retained/2038", start + 1h};
  it.when(key).then({key_expiry_set{key}});
  it.when(key).then({});
  it.when(destroy_expired_keys{}).then({});
  it.at(start + 1h).when(destroy_expired_keys{}).then({key_destroyed{"default", "retained/2038"}});
  it.when(destroy_expired_keys{}).then({});
}

}  // namespace
}  // namespace bv::identity::issuer
