// covers: sim/world/service_endpoint.cpp
#include "actors/shared/processor/mock.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "sagas/engine/dsl.hpp"
#include "sim/hunt/shrink.hpp"
#include "sim/plan/scenario/check_scenario.hpp"
#include "sim/world/virtual_time.hpp"
#include "tests/sim/run/scripted.hpp"

namespace bv::sim::testing {
namespace {

/// A purchase starts the saga `notify-1`, which calls the service "courier" and then sends it its own response.
struct courier_fixture {
  struct real_courier final : sagas::external_service {
    void call(const sagas::service_request&, sagas::service_handler) override {
      FAIL_CHECK("the real service is called");
    }
  };

  plan purchase(const std::string& tables, const std::string& status, service_responder respond = {}) {
    namespace inventory = commerce::inventory;
    using input = processor::acknowledgement;
    static constexpr sagas::step_name first{"first"};
    auto book = std::make_shared<playbook>();
    if (respond) book->service_doubles["courier"] = std::move(respond);
    const auto call = +[](const input&, const sagas::story& story) {
      return sagas::call{sagas::call::target::service, "courier", {}, story.answer(first).value_or("hello")};
    };
    auto base = one_purchase();
    base.hosted = hosted_with(
        domain("shipping")
            .saga(sagas::definition(
                sagas::saga<input>("notify", sagas::version{1}).step(first).call(call).step("second").call(call)))
            .reaction(sagas::when<inventory::contract, inventory::reserved>(
                "notify", [](const auto&) { return sagas::to_saga("notify", "1", input{}); }))
            .service(std::make_shared<sagas::downstream>("courier", std::make_unique<real_courier>(),
                                                         sagas::downstream_policy{}, clock, timer))
            .simulated(book));
    base.expectations.push_back({"saga/notify-1", "status", {status}});
    return with_tables(base, tables);
  }

  event_heap time{worlds_begin};
  node_clock clock{time};
  virtual_timer timer{time};
  const std::string courier = "[[service]]\nname = 'courier'\n";
};

TEST_CASE_FIXTURE(courier_fixture, "services: a run without a double is refused") {
  const auto outcome = sim::run(purchase("", "completed"), {});
  REQUIRE_FALSE(outcome.has_value());
  CHECK(outcome.error().code == "service_without_double");
  CHECK(outcome.error().message.find("\"courier\"") != std::string::npos);
}

TEST_CASE_FIXTURE(courier_fixture, "services: scripted responses come in order, the same in every run") {
  const auto what = purchase(courier + "behaviour = 'fail'\ntimes = 2\n" + courier + "answer_after = '1ms..1s'\n" +
                                 courier + "behaviour = 'decline'\ncode = 'no_van'\n",
                             "compensated");
  const auto outcome = run_well(what);
  std::string responses;
  for (const auto& line : outcome.what_happened.lines())
    if (line.where == "courier") responses += line.what.substr(line.what.rfind(' '));
  CHECK(responses == " service_unreachable service_unreachable done no_van");
  CHECK(run_well(what).hash == outcome.hash);

  const auto declines = [](const plan& candidate) { return candidate.responses.back().code == "no_van"; };
  CHECK(shrink(what, declines, {}).what.responses.size() == 1);
}

TEST_CASE_FIXTURE(courier_fixture, "services: a double computes responses, with fresh state in each run") {
  std::vector<std::string> requests;
  const auto respond = [&requests, calls = 0](bytes_view request, std::string_view script) mutable -> result<bytes> {
    requests.emplace_back(request);
    return std::string(script) + std::to_string(++calls);
  };
  const auto scripted = purchase(courier + "body = 'van'\n", "completed", respond);
  for (const auto& what : {scripted, scripted, purchase("", "completed", respond)}) run_well(what);
  CHECK(requests == std::vector<std::string>{"hello", "van1", "hello", "van1", "hello", "1"});
}

TEST_CASE_FIXTURE(courier_fixture, "services: no request succeeds during an outage") {
  for (const auto* hangs : {"true", "false"})
    run_well(
        purchase(courier + "[[fault]]\ndo = 'outage'\nof = 'courier'\nat = '0s'\nhangs = " + hangs, "compensated"));
}

TEST_CASE_FIXTURE(courier_fixture, "services: a misspelled name is an error that suggests the right one") {
  const auto errors =
      check_scenario(purchase("[[service]]\nname = 'curier'\n[[fault]]\ndo = 'outage'\nof = 'curier'", "completed"));
  CHECK(errors.size() == 2);
  for (const auto& problem : errors) CHECK(problem.message.ends_with("\"courier\"?"));
}

}  // namespace
}  // namespace bv::sim::testing
