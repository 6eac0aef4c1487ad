// What must hold whatever crashes. It counts by itself, and does not believe the rules.
#include <bitvelocity/invariant.hpp>

#include "contracts/card.hpp"
#include "parts.hpp"

namespace my_project {
namespace {

struct balance {
  std::int64_t points = 0;

  bv::complaint on(const card::event& happened) {
    if (const auto* earned = std::get_if<card::earned>(&happened)) points += earned->points;
    if (const auto* held = std::get_if<card::held>(&happened)) points -= held->points;
    if (const auto* released = std::get_if<card::released>(&happened)) points += released->points;
    if (points < 0) return "it has " + std::to_string(points) + " points";
    return std::nullopt;
  }
};

}  // namespace

bv::invariant never_overdrawn() {
  return bv::make_invariant<card::contract, balance>("never_overdrawn", "No card gives more than it has.");
}

}  // namespace my_project
