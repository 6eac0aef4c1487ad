#include <algorithm>
#include <bitvelocity/simulation/checker.hpp>
#include <cmath>
#include <set>

#include "actors/devices/contracts/monitor.hpp"
#include "actors/devices/sim/fleet_book.hpp"
#include "actors/devices/sim/simulation.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/order.hpp"

namespace bv::devices {
namespace {

namespace inventory = commerce::inventory;

/// One SKU, from its events.
struct stock_model {
  std::int64_t unsold = 0, reserved = 0;  ///< the first includes the second
  std::map<std::string, std::int64_t> shelves, claims;
  bool untracked = false, sensed = false;

  void take(const inventory::initialised& evt) {
    unsold += evt.quantity;
    untracked = evt.untracked;
  }
  void take(const inventory::received& evt) { unsold += evt.quantity; }
  void take(const inventory::reserved& evt) { reserved += evt.quantity; }
  void take(const inventory::released& evt) { release(evt); }
  void take(const inventory::reservation_expired& evt) { release(evt); }
  void take(const inventory::committed& evt) {
    reserved -= evt.quantity;
    unsold -= evt.quantity;
    if (sensed) claims[evt.reservation_id] = evt.quantity;
  }
  void take(const inventory::restocked& evt) {
    if (!evt.written_off) unsold += evt.quantity;
  }
  void take(const inventory::adjusted& evt) {
    unsold += evt.delta;
    if (evt.tracking) untracked = evt.tracking == "untracked";
    if (evt.claim) claims[evt.claim->id] = evt.claim->quantity;
    if (!evt.shelf) return;
    sensed = true;
    shelves[evt.shelf->sensor] = evt.shelf->units;
    if (evt.shelf->removed) shelves.erase(evt.shelf->sensor);
  }
  void take(const auto&) {}
  void release(const auto& evt) {
    reserved -= evt.quantity;
    if (evt.written_off) unsold -= evt.quantity;
  }

  /// What `unsold` must be right after a count, and may be at most after units were freed.
  [[nodiscard]] std::int64_t counted() const {
    std::int64_t units = 0;
    for (const auto& [order, claimed] : claims) units -= claimed;
    for (const auto& [sensor, count] : shelves) units += count;
    return shelves.empty() || untracked ? unsold : std::max(units, reserved);
  }
};

class shelves_checker final : public sim::judge {
 public:
  static constexpr std::string_view invariant_name = "shelves_count_once";
  explicit shelves_checker(const sim::plan& of) : judge(invariant_name), plan_(of) {}

  void on_record(const sim::observed_record& record, std::vector<sim::violation>& found) override {
    auto& system = systems_[record.node];
    system.book.take(record);
    if (record.entity.type() == "bv_monitor")
      sim::for_each_event<monitor::contract>(record, [&](const monitor::event& evt) {
        if (const auto* const count = std::get_if<monitor::counted>(&evt))
          ++system.unapplied[{count->sensor, count->sequence}];
      });
    if (!has_sensors_) return;
    if (record.entity.type() == "order") take_order(record, system.ended_orders);
    if (record.entity.type() != "inventory") return;
    auto& stock = system.stocks[std::string(record.entity.id())];
    bool counts = false, frees = false;
    sim::for_each_event<inventory::contract>(record, [&](const inventory::event& evt) {
      std::visit([&](const auto& fact) { stock.take(fact); }, evt);
      const auto* const adjusted = std::get_if<inventory::adjusted>(&evt);
      frees = frees || (adjusted && adjusted->claim) || std::holds_alternative<inventory::released>(evt) ||
              std::holds_alternative<inventory::reservation_expired>(evt) ||
              std::holds_alternative<inventory::restocked>(evt);
      if (!adjusted || !adjusted->shelf) return;
      counts = true;
      --system.unapplied[{adjusted->shelf->sensor, adjusted->shelf->sequence}];
    });
    if (counts ? stock.unsold != stock.counted() : frees && stock.unsold > stock.counted())
      report(found, record.committed_at,
             sim::place_of(record) + ": it has " + std::to_string(stock.unsold) +
                 " unsold units, but its shelves have " + std::to_string(stock.counted()));
  }

  void at_end(const sim::observations& all, std::vector<sim::violation>& found) override {
    for (auto& [node, system] : systems_) {
      for (const auto& [count, balance] : system.unapplied)
        if (balance != 0)
          report(found, all.now,
                 "count " + std::to_string(count.second) + " of " + count.first + " took effect " +
                     std::to_string(1 - balance) + " times");
      check_claims(system, all.now, found);
      for (const auto& [id, entry] : system.book.shelves) {
        const auto& shelf = entry.value;
        const auto value = system.book.value_since(shelf.device, shelf.series, entry.committed_at);
        if (!value || !system.book.devices.at(shelf.device).value.active || !outlasts(plan_, shelf.settle_seconds))
          continue;
        const auto unit = shelf.unit_weight > 0 ? shelf.unit_weight : 1;
        const auto units = system.stocks[shelf.sku].shelves[id + "/" + shelf.device];
        if (std::fabs(std::max(0.0, (*value - shelf.tare) / unit) - static_cast<double>(units)) >= 1)
          report(found, all.now,
                 "shelf " + id + " ends with " + std::to_string(units) + " units, against its newest point");
      }
    }
  }

 private:
  struct system_state {
    fleet_book book;
    std::map<std::string, stock_model> stocks;
    std::map<std::pair<std::string, std::uint64_t>, int> unapplied;  ///< by sensor and sequence number
    std::set<std::string> ended_orders;
  };

  static void take_order(const sim::observed_record& record, std::set<std::string>& ended) {
    namespace order = commerce::order;
    sim::for_each_event<order::contract>(record, [&](const order::event& evt) {
      if (std::holds_alternative<order::shipped>(evt) || std::holds_alternative<order::cancelled>(evt) ||
          std::holds_alternative<order::refunded>(evt))
        ended.emplace(record.entity.id());
    });
  }

  void check_claims(const system_state& system, timestamp now, std::vector<sim::violation>& found) {
    for (const auto& [sku, stock] : system.stocks)
      for (const auto& [order, claimed] : stock.claims)
        if (claimed > 0 && system.ended_orders.contains(order))
          report(found, now, std::string(order).append(" has ended, but still claims units of ").append(sku));
  }

  const sim::plan& plan_;
  const bool has_sensors_ = !sim::props_called(plan_, "level_sensor").empty();
  std::map<std::uint16_t, system_state> systems_;
};

}  // namespace

sim::invariant shelves_count_once() {
  return {
      {shelves_checker::invariant_name,
       "Each count of a shelf reaches the inventory once, and no more is available than the shelves hold unclaimed."},
      [](const sim::plan& of) -> std::unique_ptr<sim::checker> { return std::make_unique<shelves_checker>(of); }};
}

}  // namespace bv::devices
