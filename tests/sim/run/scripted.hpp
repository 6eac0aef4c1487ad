#pragma once

#include <algorithm>
#include <string>
#include <utility>

#include "sagas/engine/domain.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "sim/plan/scenario/write_scenario.hpp"
#include "tests/sim/run/purchase.hpp"

namespace bv::sim::testing {

inline domain_list hosted_with(domain extra) {
  auto domains = *hosted();
  domains.push_back(std::move(extra));
  return std::make_shared<const std::vector<domain>>(std::move(domains));
}

/// Adds scenario tables to a plan, and checks that the result survives being written and read again.
inline plan with_tables(const plan& base, const std::string& tables) {
  const auto parse = [&](const std::string& text) {
    const auto read = read_scenario(text, "test.toml", base.hosted);
    if (!read) FAIL(read.error().message);
    return draw(*read, base.seed);
  };
  auto extended = parse(write_scenario(base) + tables);
  CHECK(parse(write_scenario(extended)) == extended);
  return extended;
}

inline bool violates(const run_outcome& outcome, std::string_view invariant, std::string_view text) {
  return std::ranges::any_of(outcome.violations, [&](const violation& found) {
    return found.invariant == invariant && found.what.find(text) != std::string::npos;
  });
}

}  // namespace bv::sim::testing
