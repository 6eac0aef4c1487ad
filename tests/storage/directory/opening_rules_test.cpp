#include "storage/directory/opening_rules.hpp"

#include <doctest/doctest.h>

namespace bv::storage::opening_rules_test {

member_description member_a() { return {.name = "a", .addresses = {"a:1", "b:1"}, .authorities = {"ca"}}; }

std::string verdict(const directory_facts& directory, const directory_opener& opener) {
  const auto allowed = check_opening(directory, opener);
  return allowed ? "ok" : allowed.error().code;
}

TEST_CASE("opening rules: no combination of facts lets a shared or incomplete log be written alone") {
  for (unsigned bits = 0; bits < 32; ++bits) {
    directory_facts directory{.log_is_replicated = (bits & 2U) != 0,
                              .log_is_passive = (bits & 4U) != 0,
                              .has_region_record = (bits & 1U) != 0};
    if ((bits & 8U) != 0) directory.member = member_a();
    if ((bits & 16U) != 0) directory.loss = error{.code = "journal_corrupt"};
    CAPTURE(bits);
    CHECK((verdict(directory, {}) == "ok") == (bits < 2));
  }
}

TEST_CASE("opening rules: a single node may become a member") { CHECK(verdict({}, {.member = member_a()}) == "ok"); }

TEST_CASE("opening rules: a member needs its name and a known address or CA") {
  const auto as = [](const member_description& config) { return verdict({.member = member_a()}, {.member = config}); };
  CHECK(as({"a", {"b:1", "new:1"}, {"other"}}) == "ok");
  CHECK(as({"a", {"new:1"}, {"other"}}) == "ok");
  CHECK(as({"b", {"a:1", "b:1"}}) == "name_changed");
  CHECK(as({"a", {"x:1", "y:1"}, {"other"}}) == "another_cluster");
  CHECK(as({"a", {"x:1", "y:1"}, {"other", "ca"}}) == "ok");
  CHECK(verdict({.member = member_description{.name = "a"}}, {.member = member_a()}) == "ok");
}

TEST_CASE("opening rules: the right config does not replace a deleted record") {
  CHECK(verdict({.log_is_replicated = true}, {.member = member_a()}) == "identity_missing");
  CHECK(verdict({.log_is_passive = true}, {.has_region = true}) == "region_state_corrupt");
}

}  // namespace bv::storage::opening_rules_test
