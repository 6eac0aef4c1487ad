// The stock of a SKU with shelf sensors. A count cannot tell who took a unit, so it never ends a sale's claim on the
// shelves: only the order does, when it ships or gives up the unit. A picked unit is therefore deducted twice until it
// ships. An order may also ship before a count shows the pick; `unpicked` keeps such units deducted until the next count.
#pragma once

#include <algorithm>
#include <bitvelocity/mutation.hpp>

#include "actors/shop/commerce/contracts/inventory.hpp"

namespace bv::commerce::inventory {

/// The figures that limit the available units.
struct shelf_stock {
  std::int64_t counted = 0, claimed = 0, unpicked = 0;

  [[nodiscard]] std::int64_t available(std::int64_t reserved) const {
    const auto sold = mutated("shelf-counts-sold-twice") ? 0 : std::max(claimed, unpicked);
    return std::max<std::int64_t>(0, counted - reserved - sold);
  }
};

inline shelf_stock shelf_stock_of(const state& current) {
  shelf_stock stock{0, current.claimed, current.unpicked};
  for (const auto& shelf : current.shelves) stock.counted += shelf.units;
  return stock;
}

inline shelf_stock shelf_stock_after(const state& current, const shelf_count& count) {
  auto stock = shelf_stock_of(current);
  const auto* const before = current.shelves.find(count.sensor);
  const auto change = std::int64_t{count.units} - (before ? before->units : 0);
  stock.counted += change;
  stock.unpicked = std::clamp<std::int64_t>(stock.unpicked + change, 0, stock.claimed);
  return stock;
}

/// The claim must exist and be larger than `rest`.
inline shelf_stock shelf_stock_after(const state& current, const shelf_claim& rest) {
  auto stock = shelf_stock_of(current);
  const auto& before = *current.claims.find(rest.id);
  const std::int64_t ended = before.quantity - rest.quantity;
  const auto cancelled = ended - std::clamp<std::int64_t>(std::int64_t{rest.shipped} - before.shipped, 0, ended);
  stock.unpicked = std::min(stock.unpicked, std::max(stock.claimed, stock.unpicked) - cancelled);
  stock.claimed -= ended;
  return stock;
}

}  // namespace bv::commerce::inventory
