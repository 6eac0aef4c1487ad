#include "actors/devices/contracts/shelf.hpp"

#include <cmath>

#include "actors/devices/views/registry.hpp"
#include "actors/devices_aggregates.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::devices::shelf {
namespace {

using events = std::vector<event>;
using decision = result<events>;

/// Of one device, and of one SKU.
constexpr std::int64_t shelves_max = 32;

decision on(const state& current, const mapping& cmd, const runtime::context& ctx) {
  if (!std::isfinite(cmd.unit_weight) || cmd.unit_weight < 0 || !std::isfinite(cmd.tare))
    return malformed("shelf_invalid", "unitWeight must not be negative, and it and tare must be finite");
  if (cmd == current.mapping) return events{};
  if (!has_device(ctx, cmd.device))
    return unknown("device_unknown", "no device is registered as " + cmd.device, "device");
  if (!commerce::find_stock(ctx, cmd.sku)) return unknown("sku_unknown", "no inventory exists for " + cmd.sku, "sku");
  if ((cmd.device != current.mapping.device && std::ssize(attached_to(ctx, {cmd.device, ""}).shelves) >= shelves_max) ||
      (cmd.sku != current.mapping.sku && shelves_with(ctx, cmd.sku) >= shelves_max))
    return rejected("too_many_shelves", "a device or SKU has at most 32 shelves");
  return events{mapped{cmd, current.mapping.device}};
}

decision on(const state& current, const remove&, const runtime::context&) {
  if (current.mapping.device.empty()) return unknown("shelf_unknown", "there is no such shelf");
  return events{removed{current.mapping.device}};
}

void apply(state& current, const mapped& evt) { current = {evt.mapping, false}; }
void apply(state& current, const removed&) { current = {{}, true}; }

}  // namespace

result<std::vector<event>> decide(const state& current, const command& cmd, const runtime::context& ctx) {
  return std::visit([&](const auto& alternative) { return on(current, alternative, ctx); }, cmd);
}

void evolve(state& current, const event& evt) {
  std::visit([&](const auto& alternative) { apply(current, alternative); }, evt);
}

}  // namespace bv::devices::shelf

std::unique_ptr<bv::runtime::aggregate_type> bv::devices::make_shelf() {
  return std::make_unique<runtime::typed_aggregate<shelf::contract>>();
}
