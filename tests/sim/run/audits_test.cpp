// covers: sim/run/runner_audits.cpp, sim/run/read_model_audit.cpp, sim/run/timer_audit.cpp
// covers: sim/world/rows/sim_node_rows.cpp
#include <stdexcept>

#include "actors/shop/commerce/contracts/inventory.hpp"
#include "sim/run/timer_audit.hpp"
#include "tests/sim/run/scripted.hpp"

namespace bv::sim::testing {
namespace {

using namespace std::chrono_literals;
using runtime::event_order;
using row_update = std::function<void(const runtime::logged_event&, runtime::projection_rows&)>;

class probe_model final : public runtime::projection {
 public:
  probe_model(event_order order, row_update update, bool per_shard = false)
      : order_(order), update_(std::move(update)), per_shard_(per_shard) {}
  std::string name() const override { return "probe"; }
  std::uint32_t revision() const override { return 1; }
  event_order order() const override { return order_; }
  std::optional<runtime::per_shard_rows> per_shard() const override {
    return per_shard_ ? std::optional(runtime::per_shard_rows{.is_checked = false}) : std::nullopt;
  }
  std::vector<runtime::event_interest> interests() const override { return {{"cart"}, {"order"}}; }
  result<void> apply(const runtime::logged_event& event, runtime::projection_rows& rows) const override {
    update_(event, rows);
    return {};
  }

 private:
  const event_order order_;
  const row_update update_;
  const bool per_shard_;
};

plan purchase_with_model(event_order order, row_update update) {
  auto what = one_purchase();
  what.hosted = hosted_with(domain("probes").view(std::make_unique<probe_model>(order, std::move(update))));
  return what;
}

void append_entity(const runtime::logged_event& event, runtime::projection_rows& rows) {
  rows.put("all", rows.get("all")->value_or("") + event.entity.text());
}

TEST_CASE("audit: an order-sensitive read model matches the reference on every node") {
  auto what = purchase_with_model(event_order::causal, append_entity);
  what.where.nodes = what.where.replicas = 3;
  what.clocks = {{-200ms}, {}, {300ms}};
  run_well(what);
}

TEST_CASE("audit: a false claim of per-entity order is found even where the node never reorders") {
  auto what = purchase_with_model(event_order::per_entity, append_entity);
  what.where.shards = 1;
  CHECK(violates(run_plan_here(what), "read_models_follow", "row all differs (used by events of cart/ada, order/o1)"));
}

TEST_CASE("audit: a false claim to be per shard is found on a node that stores all shards") {
  auto what = one_purchase();
  what.where.shards = 16;
  what.hosted =
      hosted_with(domain("probes").view(std::make_unique<probe_model>(event_order::causal, append_entity, true)));
  CHECK(violates(run_plan_here(what), "read_models_follow", "uses the row 'all', which belongs to shard"));
}

TEST_CASE("audit: shuffles keep each entity's order") {
  run_well(purchase_with_model(event_order::per_entity, [](const auto& event, auto& rows) {
    rows.put(event.entity.text(), rows.get(event.entity.text())->value_or("") + std::to_string(event.version));
  }));
}

TEST_CASE("audit: a read model with hidden state is named as impure") {
  int calls = 0;
  const auto what = purchase_with_model(event_order::causal,
                                        [&](const auto&, auto& rows) { rows.put("calls", std::to_string(++calls)); });
  CHECK(violates(run_plan_here(what), "read_models_follow", "not a pure function"));
}

TEST_CASE("audit: an exception in application code fails the run, whichever invariants the plan lists") {
  namespace inventory = commerce::inventory;
  auto what = one_purchase();
  SUBCASE("read model") {
    what = purchase_with_model(event_order::causal, [](const auto&, auto&) { throw std::runtime_error("planted"); });
  }
  SUBCASE("reaction") {
    what.hosted = hosted_with(domain("probes").reaction(sagas::when<inventory::contract, inventory::reserved>(
        "probe", [](const auto&) -> sagas::call { throw std::runtime_error("planted"); })));
  }
  what.invariants = {"log_sound"};
  CHECK(violates(run_plan_here(what), "handlers_succeed", "planted"));
}

TEST_CASE("audit: a timer is late only after faults and clock lag are accounted for") {
  namespace inventory = commerce::inventory;
  const auto due = worlds_begin + 5min;
  const auto is_late = [&](timestamp healthy_since, duration clock_lag, timestamp now) {
    timer_audit audit(hosted(), healthy_since, clock_lag);
    audit.add(
        {.entity = entity_key::make(entity_key::default_tenant, "inventory", "MUG").value(),
         .committed_at = worlds_begin,
         .events = {{.payload = inventory::contract::encode(
                         inventory::event(inventory::initialised{"MUG", "P", 1, worlds_begin}))},
                    {.payload = inventory::contract::encode(inventory::event(inventory::reserved{"r", 1, due}))}}});
    return !audit.late(now).empty();
  };
  CHECK(is_late(worlds_begin, {}, due + 2min));
  CHECK_FALSE(is_late(worlds_begin, {}, due + 1min));
  CHECK_FALSE(is_late(due + 1min, {}, due + 2min));
  CHECK_FALSE(is_late(worlds_begin, 1min, due + 2min));
}

}  // namespace
}  // namespace bv::sim::testing
