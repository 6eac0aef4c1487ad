#include "actors/shop/commerce/sim/record/session_shelves.hpp"

#include <doctest/doctest.h>

#include <map>

#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/sim/shelf.hpp"

using namespace bv;
using namespace bv::sim;

namespace {

namespace inventory = commerce::inventory;
namespace product = commerce::product;

constexpr timestamp began{1'000'000};

/// A node on which a few mugs were sold before the session began, and one since.
class node_with_mugs final : public event_source {
 public:
  result<std::vector<recorded_event>> history(const entity_key& of, std::uint64_t after_version) override {
    std::vector<recorded_event> all;
    if (of.type() != "inventory") return all;
    const auto add = [&](std::uint64_t version, timestamp at, inventory::event what) {
      if (version > after_version) all.push_back({version, at, inventory::contract::encode(what)});
    };
    add(1, {1}, inventory::initialised{"MUG", "p1", 10, {1}});
    add(2, {2}, inventory::reserved{"o1", 3, {9}});
    add(3, began + duration{5}, inventory::reserved{"o2", 1, {9}});
    return all;
  }
  result<std::optional<recorded_state>> known_state(const entity_key& of) override {
    if (of.text() == "default/inventory/MUG")
      return recorded_state{3, inventory::contract::encode(
                                   inventory::state{.sku = "MUG", .product_id = "p1", .available = 6, .reserved = 4})};
    if (of.text() == "default/product/p1")
      return recorded_state{1, product::contract::encode(product::state{.sku = "MUG", .price = {999, "USD"}})};
    return std::nullopt;
  }
  result<std::vector<std::string>> sagas_like(const std::string&) override { return std::vector<std::string>{}; }
};

}  // namespace

TEST_CASE("session shelves: a replay finds what there was when the session began, and not what it made itself") {
  node_with_mugs node;
  const std::vector<client_script> people{
      {.name = "ada",
       .steps = {ask_step{.entity = "cart/ada", .command = "addItem", .body = R"({"sku":"MUG"})"},
                 ask_step{.entity = "cart/ada", .command = "addItem", .body = R"({"sku":"NOWHERE"})"},
                 ask_step{.entity = "product/p9", .command = "create", .body = R"({"sku":"NEW"})"},
                 ask_step{.entity = "cart/ada", .command = "addItem", .body = R"({"sku":"NEW"})"}}}};
  const auto made = session_shelves(node, people, began);
  REQUIRE(made.has_value());
  CHECK(*made == to_props({{"MUG", 7, 999}, {"NOWHERE", 0, shelf{}.price_minor}}));
}
