#pragma once

#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "sim/plan/scenario/draw.hpp"
#include "sim/plan/scenario/scenario.hpp"
#include "tests/sim/shop.hpp"

namespace bv::sim::explorer {

/// The value of a result that must have one.
template <class T>
T required(result<T> outcome) {
  const auto problem = outcome ? std::string() : bv::describe(outcome.error());
  REQUIRE_MESSAGE(outcome.has_value(), problem);
  return *std::move(outcome);
}

/// One command, so that a run is cheap. `more` is added to the file.
inline scenario one_item(const std::string& more = "") {
  return required(read_scenario(R"(
name = "one_item"
[phases]
chaos = "5s"
[[shelf]]
sku = "MUG"
[[client]]
name = "ada"
steps = [ { ask = "cart/ada", command = "addItem", body = '{"sku": "MUG", "quantity": 2}' } ]
)" + more,
                                "one_item.toml", hosted()));
}

}  // namespace bv::sim::explorer
