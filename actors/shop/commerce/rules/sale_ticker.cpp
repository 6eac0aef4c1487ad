// A sale's ticker. What it is told may come out of order.

#include "actors/shop/commerce/contracts/sale_ticker.hpp"
#include "actors/shop/commerce/commerce.hpp"

namespace bv::commerce::sale_ticker {
namespace {

using decision = result<std::vector<event>>;

bool is_new(const state& now, const standing& told) { return !now.sale || now.sale->number < told.number; }

decision on(const state& now, const standing& told, const runtime::context&) {
  if (!is_new(now, told)) return std::vector<event>{};
  if (told.phase == phase::planned) return std::vector<event>{planned{told}};
  if (!now.sale || now.sale->phase == phase::planned) return std::vector<event>{started{told}};
  return std::vector<event>{counted{told}};
}

decision on(const state& now, const close& told, const runtime::context&) {
  return is_new(now, told.sale) ? std::vector<event>{ended{told.sale}} : std::vector<event>{};
}

void apply(state& now, const auto& fact) { now.sale = fact.sale; }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::commerce::sale_ticker

std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_sale_ticker() {
  return std::make_unique<runtime::typed_aggregate<sale_ticker::contract>>();
}
