// covers: sim/plan/scenario/part_names.hpp
#include "sim/plan/scenario/check_file.hpp"

#include <doctest/doctest.h>

#include "tests/sim/shop.hpp"

namespace sim_plan_tests {

using namespace bv::sim;

namespace {

/// What is wrong with a file that can be read.
std::string wrong_with(const std::string& text) {
  const auto read = read_scenario("name = \"x\"\n" + text, "x.toml", hosted());
  if (!read) FAIL(read.error().message);
  const auto checked = check_file(*read);
  if (checked) return {};
  CHECK(checked.error().code == "scenario_invalid");
  return checked.error().message;
}

}  // namespace

TEST_CASE("check of a file: a problem is told with its place, all at once and in the file's order") {
  CHECK(wrong_with(R"([[expect]]
entity = "order/o-1"
path = "statsu"
in = ["paid"]
[[client]]
name = "ada"
steps = [
  { wait = "1s" },
  { ask = "crat/ada", command = "addItem" },
]
[[fault]]
do = "crash"
on = "order.place"
)") == "x.toml:2:1: State has no field \"statsu\"; did you mean \"status\"? (expectation 1)\n"
       "x.toml:10:3: there is no aggregate \"crat\"; did you mean \"cart\"? (client ada, step 2)\n"
       "x.toml:12:1: order has no event \"place\"; did you mean \"placed\"? (fault 1 (crash))");
}

TEST_CASE("check of a file: a field in a body has the place of its step") {
  CHECK(wrong_with("[[client]]\nname = \"ada\"\nsteps = [\n{ ask = \"cart/ada\", command = \"addItem\", body = "
                   "'{\"skuu\": \"MUG\"}' } ]\n")
            .starts_with("x.toml:5:1: "));
}

TEST_CASE("check of a file: of many clients of one table the first is named") {
  const auto found = wrong_with("[[client]]\nname = \"ada\"\ncount = 20\nsteps = [ { view = \"crat/ada\" } ]\n");
  CHECK(found.find("(client ada-1, step 1)") != found.npos);
  CHECK(found.find('\n') == found.npos);
}

TEST_CASE("check of a file: a mistyped SKU is told with the one that was meant, whichever seed draws it") {
  const std::string shop_with_mugs =
      "seeds = \"1..8\"\n[[shelf]]\nsku = \"MUG\"\n[[client]]\nname = \"ada\"\nsteps = [\n";
  const auto found = wrong_with(
      shop_with_mugs + R"({ ask = "cart/ada", command = "addItem", body = ['{"sku": "MUG"}', '{"sku": "MUGG"}'] } ])");
  CHECK(found.starts_with(
      "x.toml:8:1: no `[[shelf]]` or product in this scenario has the SKU \"MUGG\"; did you mean \"MUG\"?"));
  CHECK(wrong_with(shop_with_mugs + R"({ ask = "cart/ada", command = "addItem", body = '{"sku": "MUG"}' } ])").empty());
}

}  // namespace sim_plan_tests
