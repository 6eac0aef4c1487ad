#include <algorithm>
#include <cmath>

#include "actors/domains/commerce/contracts/inventory.hpp"
#include "actors/domains/devices/contracts/monitor.hpp"
#include "actors/domains/devices/sim/fleet_book.hpp"
#include "actors/domains/devices/sim/simulation.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv::devices {
namespace {

namespace inventory = commerce::inventory;

/// One SKU, from its events.
struct stock_model {
  std::int64_t unsold = 0, reserved = 0;  ///< the first includes the second
  std::int64_t awaiting_pick = 0;
  std::map<std::string, std::int64_t> shelves;
  bool untracked = false;

  void pick(std::int64_t units) {
    awaiting_pick = std::max<std::int64_t>(0, awaiting_pick - std::max<std::int64_t>(0, units));
  }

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
    if (!shelves.empty()) awaiting_pick += evt.quantity;
  }
  void take(const inventory::restocked& evt) {
    if (!evt.written_off) unsold += evt.quantity;
    pick(evt.quantity);
  }
  void take(const inventory::adjusted& evt) {
    unsold += evt.delta;
    if (evt.tracking) untracked = evt.tracking == "untracked";
    if (!evt.shelf) return pick(evt.delta);
    if (!evt.shelf->removed)
      return pick(std::exchange(shelves[evt.shelf->sensor], evt.shelf->units) - evt.shelf->units);
    shelves.erase(evt.shelf->sensor);
    if (shelves.empty()) awaiting_pick = 0;
  }
  void take(const auto&) {}
  void release(const auto& evt) {
    reserved -= evt.quantity;
    if (evt.written_off) unsold -= evt.quantity;
  }

  /// What `unsold` must be right after a count.
  [[nodiscard]] std::int64_t counted() const {
    std::int64_t units = -awaiting_pick;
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
    if (record.entity.type() != "inventory" || !has_sensors_) return;
    auto& stock = system.stocks[std::string(record.entity.id())];
    sim::for_each_event<inventory::contract>(record, [&](const inventory::event& evt) {
      std::visit([&](const auto& fact) { stock.take(fact); }, evt);
      const auto* const adjusted = std::get_if<inventory::adjusted>(&evt);
      if (!adjusted || !adjusted->shelf) return;
      --system.unapplied[{adjusted->shelf->sensor, adjusted->shelf->sequence}];
      if (stock.unsold != stock.counted())
        report(found, record.committed_at,
               sim::place_of(record) + ": it has " + std::to_string(stock.unsold) +
                   " unsold units, but its shelves have " + std::to_string(stock.counted()));
    });
  }

  void at_end(const sim::observations& all, std::vector<sim::violation>& found) override {
    for (auto& [node, system] : systems_) {
      for (const auto& [count, balance] : system.unapplied)
        if (balance != 0)
          report(found, all.now,
                 "count " + std::to_string(count.second) + " of " + count.first + " took effect " +
                     std::to_string(1 - balance) + " times");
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
  };

  const sim::plan& plan_;
  const bool has_sensors_ = !sim::props_called(plan_, "level_sensor").empty();
  std::map<std::uint16_t, system_state> systems_;
};

}  // namespace

sim::invariant shelves_count_once() {
  return {{shelves_checker::invariant_name,
           "Each count of a shelf reaches the inventory once, and no unit is deducted both when sold and when picked."},
          [](const sim::plan& of) -> std::unique_ptr<sim::checker> { return std::make_unique<shelves_checker>(of); }};
}

}  // namespace bv::devices
