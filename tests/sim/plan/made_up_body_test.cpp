#include "sim/plan/made_up_body.hpp"

#include <doctest/doctest.h>

#include <boost/json.hpp>
#include <set>

#include "tests/sim/shop.hpp"

namespace sim_plan_tests {

using namespace bv;
using namespace bv::sim;

namespace {

boost::json::object body_of(const std::string& type, const std::string& command, std::uint64_t seed,
                            const known_texts& known) {
  for (const auto* one : all_contracts())
    if (one->name() == type) {
      runtime::random_source chance(seed);
      const auto made = make_up_body(
          *one, *one->find_command(command), known, [](auto field) { return "new-" + std::string(field); }, chance);
      if (!made) FAIL("nothing fits ", type, " ", command);
      return boost::json::parse(*made).as_object();
    }
  FAIL("no aggregate ", type);
  return {};
}

const known_texts nothing_known = [](std::string_view) { return std::vector<std::string>(); };

}  // namespace

TEST_CASE("made-up body: numbers reach both limits, and are small mostly") {
  std::size_t least = 0, most = 0, small = 0;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    const auto body = body_of("inventory", "receive", seed, nothing_known);
    const auto quantity = body.at("quantity").to_number<std::int64_t>();
    least += quantity == 1;
    most += quantity == 1'000'000;
    small += quantity <= 50;
  }
  CHECK(least > 10);
  CHECK(most > 5);
  CHECK(small > 200);
}

TEST_CASE("made-up body: texts that are known are named, if they fit") {
  std::set<std::string> named;
  const auto known = [](std::string_view field) {
    return field == "reservationId" ? std::vector<std::string>{"r-7", "not an id"} : std::vector<std::string>();
  };
  for (std::uint64_t seed = 1; seed <= 100; ++seed)
    named.emplace(body_of("inventory", "release", seed, known).at("reservationId").as_string());
  CHECK(named.contains("r-7"));
  CHECK_FALSE(named.contains("not an id"));
}

TEST_CASE("made-up body: what the edge would make up is in it, plain if a new id does not fit") {
  CHECK(body_of("cart", "checkout", 1, nothing_known).at("orderId") == "new-orderId");
  CHECK(body_of("barcode", "create", 1, nothing_known).at("seal").as_string().size() >= 20);
}

}  // namespace sim_plan_tests
