// Tells the inventory which units an order still claims on the shelves. It is no reaction, because a reaction cannot
// read the registry, and would send commands for the SKUs of every shop. The commands follow the order's current state
// and only lower claims, so they need neither IDs nor an order.

#include <bitvelocity/toolkit/projection.hpp>

#include "actors/devices/sagas/devices_sagas.hpp"
#include "actors/devices/views/registry.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/rules/order_refunds.hpp"

namespace bv::devices {
namespace {

namespace order = commerce::order;

struct sku_claim {
  std::string sku;
  commerce::inventory::shelf_claim rest;
};

/// For an order that was shipped as a whole, it may include units that were cancelled before.
order::unit_list shipped_units(const order::state& current) {
  if (current.parcels.empty()) {
    if (current.status == order::status::shipped || current.status == order::status::delivered)
      return order::rest_of(current, {});
    return current.status == order::status::refunded ? order::rest_of(current, current.restocked) : order::unit_list{};
  }
  order::unit_list shipped;
  for (const auto& parcel : current.parcels)
    if (parcel.return_id.empty()) order::add(shipped, parcel.lines);
  return shipped;
}

std::uint32_t quantity_in(const order::unit_list& list, const std::string& sku) {
  const auto* const found = list.find(sku);
  return found ? found->quantity : 0;
}

std::vector<sku_claim> claims_of(const order::state& current) {
  std::vector<sku_claim> claims;
  const auto unshipped = current.status == order::status::paid ? order::in_the_house(current) : order::unit_list{};
  const auto shipped = shipped_units(current);
  for (const auto& line : current.lines)
    claims.push_back({line.sku, {current.id, quantity_in(unshipped, line.sku), quantity_in(shipped, line.sku)}});
  for (const auto& exchange : current.returns)
    if (exchange.status == order::return_status::exchanged)
      for (const auto& line : exchange.exchange_for)
        claims.push_back({line.sku, {order::exchange_reservation(current.id, exchange.id), 0, line.quantity}});
  return claims;
}

/// The work for one event of an order. Its steps run one after another, on any thread.
struct claim_update : std::enable_shared_from_this<claim_update> {
  claim_update(std::shared_ptr<const runtime::projection_view> view, runtime::gateway& gateway, entity_key key,
               std::function<void(result<void>)> on_done)
      : registry(std::move(view)), entities(gateway), order_key(std::move(key)), done(std::move(on_done)) {}

  /// Continues with `step` unless the operation has failed. A step that returns no error calls `done` or continues.
  template <class T, class Step>
  std::function<void(result<T>)> then(Step step) {
    return [self = shared_from_this(), step](const result<T>& outcome) {
      if (const auto next = outcome.and_then(step); !next) self->done(next);
    };
  }

  result<void> read_order() {
    BV_TRY(check_running(registry->status()));
    BV_ASSIGN(const auto mappings, read_counter(*registry, order_key.tenant(), "sensed"));
    if (mappings == 0)
      done({});
    else
      entities.view({.entity = order_key},
                    then<runtime::entity_view>([this](const auto& seen) { return select_claims(seen.state); }));
    return {};
  }

  result<void> select_claims(bytes_view encoded) {
    order::state current;
    BV_TRY(order::contract::decode(encoded, current));
    cancelled = current.status == order::status::cancelled;
    for (auto& claim : claims_of(current)) {
      BV_ASSIGN(const auto mappings, read_counter(*registry, order_key.tenant(), "sensed/" + claim.sku));
      if (mappings > 0) unsent.push_back(std::move(claim));
    }
    send_next();
    return {};
  }

  void send_next() {
    using commerce::inventory::contract;
    if (unsent.empty()) return done({});
    entities.ask({.entity = entity_key::trusted(order_key.tenant(), contract::reflection().name(), unsent.back().sku),
                  .command = contract::encode(commerce::inventory::command(unsent.back().rest)),
                  .command_id = {},
                  .from = {.principal = {}, .trace = {}, .correlation = {}, .source = runtime::origin::saga},
                  .deadline = {},
                  .expected_version = {}},
                 [self = shared_from_this()](const result<runtime::receipt>& outcome) {
                   // What a cancelled order still holds will be released, and never becomes a claim.
                   if (!outcome && !(self->cancelled && outcome.error().code == "reservation_conflict"))
                     return self->done(failure(outcome.error()));
                   self->unsent.pop_back();
                   self->send_next();
                 });
  }

  const std::shared_ptr<const runtime::projection_view> registry;
  runtime::gateway& entities;
  const entity_key order_key;
  const std::function<void(result<void>)> done;
  std::vector<sku_claim> unsent;
  bool cancelled = false;
};

class shelf_claims final : public runtime::event_handler {
 public:
  std::string name() const override { return "bv_shelf_claims"; }
  bool replays_history() const override { return false; }
  runtime::follow_rules rules() const override { return {.catches_up = true}; }
  std::vector<runtime::event_interest> interests() const override {
    return {runtime::interest_in<order::contract, order::shipped, order::cancelled, order::refunded,
                                 order::goods_returned, order::parcel_sent>()};
  }

  void attach(const runtime::handler_host& host) override { registry_ = host.find_view(registry_name); }

  void handle(const runtime::logged_event& event, runtime::gateway& entities,
              std::function<void(result<void>)> done) override {
    const auto update = std::make_shared<claim_update>(registry_, entities, event.entity, std::move(done));
    entities.when_current({}, update->then<void>([update] { return update->read_order(); }));
  }

 private:
  std::shared_ptr<const runtime::projection_view> registry_;
};

}  // namespace

std::shared_ptr<runtime::event_handler> make_shelf_claims() { return std::make_shared<shelf_claims>(); }

}  // namespace bv::devices
