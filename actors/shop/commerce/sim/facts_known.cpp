// Decisions look facts up that trail the truth. None may refuse by what they don't show
// yet: what was there when the command was sent is there for it, on whichever node.

#include <bitvelocity/simulation/checker.hpp>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/sim/invariants.hpp"

namespace bv::sim {
namespace {

class facts_known_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "facts_known";

  facts_known_checker() : judge(invariant_name) {}

  void on_record(const observed_record& record, std::vector<violation>&) override {
    if (record.entity.type() == "order" && !record.events.empty())
      placed_since_.try_emplace({std::string(record.entity.tenant()), std::string(record.entity.id())},
                                record.committed_at);
    if (record.entity.type() != "product") return;
    // The node that commits it first counts: the others say the same later.
    auto& seen = seen_[record.entity];
    if (record.version <= seen) return;
    seen = record.version;
    for_each_event<commerce::product::contract>(record, [&](const commerce::product::event& event) {
      if (const auto* made = std::get_if<commerce::product::created>(&event))
        there_since_[{std::string(record.entity.tenant()), made->sku}] = record.committed_at;
      else if (const auto* removed = std::get_if<commerce::product::removed>(&event))
        there_since_.erase({std::string(record.entity.tenant()), removed->sku});
    });
  }

  void at_end(const observations& all, std::vector<violation>& found) override {
    for (const auto& asked : all.history) {
      const auto* said = std::get_if<operation::refused>(&asked.outcome);
      if (said != nullptr && said->why.code == "order_unknown") check_order(asked, all.now, found);
      if (said == nullptr || said->why.code != "product_unknown") continue;
      const auto sku = sku_of(asked);
      const auto known = sku ? there_since_.find({std::string(asked.entity.tenant()), *sku}) : there_since_.end();
      if (known == there_since_.end() || asked.invoked <= known->second) continue;
      report(found, all.now,
             asked.client + "'s " + asked.command + " of " + *sku + " to " + std::string(asked.entity.type_and_id()) +
                 ", sent at " + to_rfc3339(asked.invoked) +
                 ", was rejected for an unknown product, but the product has existed since " +
                 to_rfc3339(known->second));
    }
  }

 private:
  void check_order(const operation& asked, timestamp now, std::vector<violation>& found) {
    const auto placed = placed_since_.find({std::string(asked.entity.tenant()), std::string(asked.entity.id())});
    if (asked.entity.type() != "order_notes" || placed == placed_since_.end() || asked.invoked <= placed->second)
      return;
    report(found, now,
           asked.client + "'s " + asked.command + " to " + std::string(asked.entity.type_and_id()) +
               " was rejected for an unknown order, but the order has existed since " + to_rfc3339(placed->second));
  }

  static std::optional<std::string> sku_of(const operation& asked) {
    commerce::cart::command wish;
    if (asked.entity.type() != "cart" || !commerce::cart::contract::decode(asked.body, wish)) return std::nullopt;
    if (const auto* add = std::get_if<commerce::cart::add_item>(&wish)) return add->sku;
    if (const auto* set = std::get_if<commerce::cart::set_quantity>(&wish)) return set->sku;
    return std::nullopt;
  }

  using shelf_name = std::pair<std::string, std::string>;  ///< tenant and SKU
  std::map<shelf_name, timestamp> there_since_;
  std::map<std::pair<std::string, std::string>, timestamp> placed_since_;  ///< by tenant and order
  std::map<entity_key, std::uint64_t> seen_;                               ///< versions
};

}  // namespace

invariant facts_known() {
  return {{facts_known_checker::invariant_name,
           "A command handler sees every product and order that existed when the command was sent."},
          [](const plan&) -> std::unique_ptr<checker> { return std::make_unique<facts_known_checker>(); }};
}

}  // namespace bv::sim
