#include "protocols/identity/contracts/audit.hpp"

#include "base/sha256.hpp"
#include "include/bitvelocity/testing.hpp"
#include "protocols/identity/contracts/audit_chain.hpp"
#include "protocols/identity_aggregates.hpp"

namespace bv::identity::audit {
namespace {

using namespace bv::test;
using namespace std::chrono_literals;

struct story : scenario<contract> {
  story() : scenario(make_audit(), "bv_audit", "x") {}
};

TEST_CASE("audit: entries are chained as docs/operating/audit.md says") {
  const entry first{start, "eve", "cart.read", "cart/bob", "not_yours", "http", "", ""};
  const auto hash = to_hex(
      sha256("64:" + to_hex(sha256("default")) + "1:113:17952480000003:eve9:cart.read8:cart/bob9:not_yours4:http0:0:"));
  story it;
  it.when(append{{first}}).then({begun{"default"}, noted{1, first, hash}});
  const entry loss{start, "", "audit.lost", "", "overloaded", "", "", "7 entries"};
  it.when(note_loss{7}).then({noted{2, loss, next_hash(hash, 2, loss)}});
}

}  // namespace
}  // namespace bv::identity::audit
