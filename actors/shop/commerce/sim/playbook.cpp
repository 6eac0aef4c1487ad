#include <bitvelocity/simulation/playbook.hpp>

#include "actors/commerce_simulation.hpp"
#include "actors/shop/commerce/sim/cart_model.hpp"
#include "actors/shop/commerce/sim/invariants.hpp"
#include "actors/shop/commerce/sim/record/record_order.hpp"
#include "actors/shop/commerce/sim/record/session_shelves.hpp"
#include "actors/shop/commerce/sim/shelf.hpp"
#include "actors/shop/commerce/sim/shop_book.hpp"
#include "actors/shop/commerce/sim/unknown_goods.hpp"
#include "actors/shop/commerce/sim/workload.hpp"

namespace bv::sim {

std::vector<mutant> shop_mutants();  // mutants.cpp
std::vector<mutant_hint> shop_mutant_hints();

namespace {

/// Crowds deal with what is on the shelves.
std::string id_of_goods(std::string_view type, std::uint64_t number, const plan& in) {
  const auto skus = props_called(in, "shelf");
  if (skus.empty()) return {};
  const auto& sku = skus[(number - 1) % skus.size()];
  if (type == "inventory") return sku;
  return type == "product" ? "p-" + sku : std::string();
}

}  // namespace
}  // namespace bv::sim

namespace bv::commerce {

std::shared_ptr<const sim::playbook> playbook() {
  sim::playbook all;
  all.props = {sim::shelf_kind()};
  all.read_players = sim::read_workload;
  all.check = sim::unknown_goods;
  all.id_of = sim::id_of_goods;
  all.invariants = {sim::never_oversold(), sim::facts_known(), sim::order_money(), sim::books_agree(),
                    sim::limits_hold()};
  all.open_book = []() -> std::unique_ptr<sim::domain_book> { return std::make_unique<sim::shop_book>(); };
  all.models = {{"cart", sim::judge_cart}};
  all.mutants = sim::shop_mutants;
  all.mutant_hints = sim::shop_mutant_hints();
  all.scenarios = scenarios();
  all.workloads.push_back({20, R"(
[[shelf]]
sku = "MUG"
count = [1, 1, 2, 3]
stock = [1, 3, 20, 100]
price_minor = { min = 1000, max = 9900 }

[workload]
users = { min = 2, max = 7 }
trips_max = [1, 1, 2]
lines_max = [1, 3]
arrival = ["0s..20ms", "0s..1s"]
think = ["0s..50ms", "0s..500ms", "0s..2s"]
cancel_percent = [10, 40]
refund_percent = [10, 20]
duplicate_percent = [0, 20, 60]
second_device_percent = [0, 20, 60]
look_percent = [0, 30]
stale_look_percent = [0, 40]
)"});
  all.workloads.push_back({2, R"(
[retention]
type = "cart"
keep = "3s"
way_back = "1s"
rest = "500ms"

[phases]
linger = "10s"

[[shelf]]
sku = "MUG"

[workload]
users = { min = 2, max = 5 }
trips_max = 2
arrival = "0s..3s"
change_percent = 50
look_percent = 30
)"});
  all.workloads.push_back({2, R"(
[[shelf]]
sku = "MUG"
count = 2

[[crowd]]
type = "inventory"
users = { min = 2, max = 5 }
think = ["0s..50ms", "0s..1s", "0s..2m"]
)"});
  all.workloads.push_back({2, R"(
[[client]]
name = "seller"
count = { min = 2, max = 5 }
start = { min = "0s", max = "2s" }
steps = [
  { ask = "product/p-A-{n}", command = "create", optional = true, body = [
    '{"sku":"A-{n}","name":"New","category":"new","price":{"minor":1500,"currency":"USD"},"initialStock":5}'] },
  { ask = "cart/seller-{n}", command = "addItem", optional = true, body = '{"sku": "A-{n}"}' },
  { wait = { min = "0s", max = "1s" } },
  { ask = "product/p-B-{n}", command = "create", optional = true, body = [
    '{"sku":"B-{n}","name":"New","category":"new","price":{"minor":1500,"currency":"USD"},"initialStock":5}'] },
  { ask = "cart/seller-{n}", command = "addItem", optional = true, body = '{"sku": "B-{n}"}' },
]
)"});
  // Customers compete for the last unit, so that a retry or a copy of a reservation can get another response.
  all.workloads.push_back({3, R"(
[[shelf]]
sku = "MUG"
stock = 1

[[client]]
name = "rival"
count = { min = 3, max = 4 }
start = { min = "0s", max = "100ms" }
steps = [
  { ask = "inventory/MUG", command = "reserve", optional = true, copies = [1, 1, 3], body = '{"reservationId": "a-{n}", "quantity": 1}' },
  { wait = { min = "0s", max = "150ms" } },
  { ask = "inventory/MUG", command = "release", optional = true, body = '{"reservationId": "a-{n}"}' },
  { wait = { min = "0s", max = "150ms" } },
  { ask = "inventory/MUG", command = "reserve", optional = true, copies = [1, 1, 3], body = '{"reservationId": "b-{n}", "quantity": 1}' },
  { wait = { min = "0s", max = "150ms" } },
  { ask = "inventory/MUG", command = "release", optional = true, body = '{"reservationId": "b-{n}"}' },
]
)"});
  all.timeouts = {std::chrono::days{7}};  // of the processor's authorizations
  all.storms = {"swarm", "cluster_storm", "members_storm"};
  all.props_for = sim::session_shelves;
  all.record = sim::record_order;
  return std::make_shared<const sim::playbook>(std::move(all));
}

}  // namespace bv::commerce
