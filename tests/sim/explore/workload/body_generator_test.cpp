// covers: sim/explore/workload/value_pool.cpp
#include "sim/explore/workload/body_generator.hpp"

#include <boost/json.hpp>

#include "sim/plan/command_body.hpp"
#include "sim/plan/contract_names.hpp"
#include "sim/plan/playbook.hpp"
#include "tests/sim/explore/small_search.hpp"

namespace bv::sim::explorer {
namespace {

struct generator_fixture {
  value_pool seen, target;
  source_hints hints;
  body_generator::sources sources{.seen = seen,
                                  .target = target,
                                  .hints = hints,
                                  .id_for = [](const schema::field&) { return std::string(); },
                                  .values_of_id = [](const std::string&) { return std::vector<const value_pool*>(); },
                                  .user = "ada",
                                  .now = worlds_begin};
  space::chooser random{1, "test"};
};

}  // namespace

TEST_CASE("value pool: a plural and an ID have the stem of their noun") {
  CHECK(stem_of("orderIds") == "order");
  CHECK(stem_of("meal_order") == stem_of("mealOrderId"));
  CHECK(stem_of("id") == "id");
}

TEST_CASE_FIXTURE(generator_fixture, "body generator: it reuses a value from a list in another message") {
  const auto& cart = *required(find_aggregate("cart", hosted_contracts(hosted())));
  seen.add(boost::json::parse(R"({"lines": [{"sku": "TEAPOT-7"}]})"), cart.state());
  int reused = 0;
  for (int round = 0; round < 100; ++round) {
    auto body = body_generator(sources, random).message(*cart.find_command("addItem")->parameters);
    reused += body["sku"] == "TEAPOT-7" ? 1 : 0;
  }
  CHECK(reused > 40);
  CHECK(reused < 100);
}

TEST_CASE_FIXTURE(generator_fixture, "body generator: every command of the shop gets valid bodies, also by variation") {
  for (const char* const name : {"cart", "order", "inventory", "product", "account"}) {
    const auto& type = *required(find_aggregate(name, hosted_contracts(hosted())));
    for (const auto& command : type.commands()) {
      if (command.internal) continue;
      int valid = 0;
      for (int round = 0; round < 40; ++round) {
        body_generator generator(sources, random);
        const auto body = generator.vary(generator.message(*command.parameters), *command.parameters);
        valid += encode_command(type, command, boost::json::serialize(body)) ? 1 : 0;
      }
      CAPTURE(command.name);
      CHECK(valid >= 4);
    }
  }
}

}  // namespace bv::sim::explorer
