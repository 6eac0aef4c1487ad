#include "base/probes/probe.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "tests/base/probes/heard_probes.hpp"

TEST_CASE("probe: it is reported to the innermost listener, if its condition holds") {
  bv::sometimes<"without a listener">();
  bv::test::heard_probes heard;
  bv::sometimes<"first">();
  bv::sometimes<"false">(false);
  {
    const bv::probe_scope muted(nullptr);
    bv::sometimes<"muted">();
  }
  bv::sometimes<"second">(true);
  CHECK(heard.names == "first;second;");
}

TEST_CASE("probe: it is declared once, even if its code never runs") {
  const auto names = bv::declared_probes();
  if (names.empty()) bv::sometimes<"never runs">();
  if (names.empty()) bv::sometimes<"never runs">(false);
  CHECK(std::ranges::count(names, std::string("never runs")) == 1);
  CHECK_FALSE(bv::declare_probe(""));
}
