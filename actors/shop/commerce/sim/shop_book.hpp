#pragma once

#include <bitvelocity/simulation/checker.hpp>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "actors/shop/commerce/sim/commerce_fold.hpp"

namespace bv::sim {

struct cart_facts {
  using contract = commerce::cart::contract;
  commerce::cart::state now;
  std::map<std::string, std::uint32_t> checkouts;  ///< times started, by order
};

struct shelf_facts {
  using contract = commerce::inventory::contract;
  /// What one order did with the SKU: how often, and with how many units.
  struct dealings {
    std::uint32_t times_reserved = 0, times_committed = 0, times_restocked = 0;
    std::int64_t committed = 0, restocked = 0;
  };
  commerce::inventory::state now;
  std::map<std::string, dealings> by_order;
  std::vector<std::string> wrong;  ///< sentences without subject
};

struct order_facts {
  using contract = commerce::order::contract;
  struct wish {
    std::string definition;  ///< of the saga that sees to it
    timestamp at;
  };
  commerce::order::state now;
  std::uint32_t times_placed = 0, times_confirmed = 0, times_paid = 0;
  std::vector<wish> wishes;
  std::vector<std::string> returns;  ///< ids
  bool sent = false;                 ///< the parcel has left
  std::vector<std::string> wrong;    ///< sentences without subject
  bool confirmed_before_payment = false;
};

struct payment_facts {
  using contract = commerce::payment::contract;
  commerce::payment::state now;
  std::uint32_t times_requested = 0, times_captured = 0;
  std::vector<std::string> refunds_by_hand;  ///< all but those by which a saga takes the whole order back
  std::int64_t captured_minor = 0, refunded_minor = 0;
};

struct product_facts {
  std::string id, sku;
};

/// The shop of one system, by entity id.
struct shop {
  std::map<std::string, cart_facts, std::less<>> carts;
  std::map<std::string, shelf_facts, std::less<>> shelves;
  std::map<std::string, order_facts, std::less<>> orders;
  std::map<std::string, payment_facts, std::less<>> payments;
  std::map<std::string, product_facts, std::less<>> products;
};

/// Everything that the log says of the shops, folded record by record.
class shop_book final : public domain_book {
 public:
  bool take(const observed_record& record) override;
  [[nodiscard]] std::string wrong_with_shown(std::uint16_t node, const entity_key& entity,
                                             bytes_view state) const override;
  [[nodiscard]] timestamp due(std::uint16_t node, const entity_key& entity) const override;
  void each_due(const look_at_due& look) const override;
  [[nodiscard]] std::vector<firing> fired(const observed_record& record) const override;
  /// Of holds: how long they last, and what is sold on one that is over.
  [[nodiscard]] std::vector<std::string> untimely(const observed_record& record) const override;
  [[nodiscard]] std::vector<contradiction> contradictions(const saga_book& sagas) const override;
  [[nodiscard]] std::int64_t money_kept() const override;
  [[nodiscard]] money_asked money_of(const saga_facts& saga) const override;

 private:
  /// Null before its first record.
  [[nodiscard]] const shop* shop_of(std::uint16_t node, const entity_key& entity) const;
  /// Calls `look` with the facts of an entity, if there are any.
  template <class Look>
  void with_facts(std::uint16_t node, const entity_key& entity, Look look) const;

  std::map<system_name, shop> shops_;
};

/// The facts under an id, or null.
template <class Facts>
const Facts* find(const std::map<std::string, Facts, std::less<>>& in, std::string_view id) {
  const auto found = in.find(id);
  return found == in.end() ? nullptr : &found->second;
}

}  // namespace bv::sim
