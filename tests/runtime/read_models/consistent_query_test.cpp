#include "runtime/read_models/consistent_query.hpp"

#include <chrono>
#include <stdexcept>

#include "tests/runtime/node_world.hpp"
#include "tests/runtime/sequence_view.hpp"

namespace bv::test {
namespace {

using namespace std::chrono_literals;

/// Responds with the row of `sums`, followed by that of `sequence` if it has parameters.
class two_model_query final : public runtime::observed_query {
 public:
  explicit two_model_query(const runtime::node& node) : observed_query(node.projection_of("sums").get()), node_(node) {}
  const schema::query_contract& contract() const override { throw std::logic_error("not needed"); }
  result<bytes> answer(bytes_view parameters, const runtime::asking& from, std::string_view tenant) const override {
    return answer_observed(parameters, from, tenant, [](const auto&) {});
  }
  result<bytes> answer_observed(bytes_view parameters, const runtime::asking&, std::string_view,
                                const observer& on_use) const override {
    auto sum = node_.projection_of("sums")->get("a").value().value_or("");
    if (parameters.empty()) return sum;
    on_use(*node_.projection_of("sequence"));
    return sum + ":" + sequence_of(node_);
  }

 private:
  const runtime::node& node_;
};

/// Its read models apply events only when a query asks them to.
struct resting_models {
  resting_models() {
    world.projections_rest = 1h;
    world.start({std::make_shared<sums>(), std::make_shared<sequence_view>()}, {});
    query.emplace(*world.node);
  }

  std::string ask(bytes_view parameters) {
    runtime::consistent_query call(world.node->entities(), *query);
    for (attempts = 1;; ++attempts) {
      std::optional<result<void>> prepared;
      call.prepare([&](result<void> outcome) { prepared = std::move(outcome); });
      world.run();
      REQUIRE(prepared.value().has_value());
      if (const auto response = call.answer(parameters, {}, {})) return response->value();
    }
  }

  storage::memory_disk disk{4};
  node_world world{disk};
  std::optional<two_model_query> query;
  int attempts = 0;
};

TEST_CASE("consistent query: it waits for its own read model and for no other") {
  resting_models node;
  node.world.add("a", 5);
  REQUIRE(node.world.row("a") == "none");
  CHECK(node.ask("") == "5");
  CHECK(sequence_of(*node.world.node).empty());
}

TEST_CASE("consistent query: it runs again if it finds another read model behind, and later waits for that at once") {
  resting_models node;
  CHECK(node.ask("both") == ":");
  CHECK(node.attempts == 1);
  node.world.add("a", 5);
  CHECK(node.ask("both") == "5: 5");
  CHECK(node.attempts == 2);
  node.world.add("a", 1);
  CHECK(node.ask("both") == "6: 5 1");
  CHECK(node.attempts == 1);
}

}  // namespace
}  // namespace bv::test
