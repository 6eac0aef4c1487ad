// This program links every object of every domain, but no simulation library. A domain that needs one fails to link.
#include <doctest/doctest.h>

#include <string>

#include "sagas/engine/domain.hpp"

#define BV_DOMAIN(folder) \
  namespace bv::folder {  \
  bv::domain domain();    \
  }                       \
  TEST_CASE("the " #folder " domain is complete without the simulator") { check_domain(bv::folder::domain()); }
#define BV_SIMULATED_DOMAIN(folder) BV_DOMAIN(folder)

namespace {

void check_domain(const bv::domain& linked) {
  CHECK(linked.aggregates.size() + linked.views.size() > 0);
  CHECK(linked.playbook == nullptr);
}

}  // namespace

#include "actors/domain_names.inc"
