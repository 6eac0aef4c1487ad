// A record's correlation ID names the version of its cart that it must produce. A record that is lost, repeated or
// overtaken therefore shows as an event with the wrong correlation ID, or as a cart that ends at a lower version.
#include <algorithm>
#include <map>

#include "sim/checkers/invariant.hpp"
#include "tools/connector_sim/invariants.hpp"
#include "tools/connector_sim/tables.hpp"

namespace bv::connector_sim {
namespace {

class applied_once_checker final : public sim::judge {
 public:
  explicit applied_once_checker(const sim::plan& plan) : judge(records_applied_once.name) {
    for (const auto& source : sources_of(plan))
      for (std::uint32_t number = 0; number < source.carts; ++number)
        carts_[source.cart(number)].records = source.records_per_cart;
  }

  void on_record(const sim::observed_record& record, std::vector<sim::violation>& found) override {
    const auto cart = carts_.find(record.entity.type_and_id());
    // A timer's event has no principal. In a cluster, each node reports each record.
    if (cart == carts_.end() || record.events.empty() || record.principal.empty() ||
        record.version <= cart->second.version)
      return;
    cart->second.version = record.version;
    if (record.correlation != correlation_of(cart->first, record.version))
      report(found, record.committed_at,
             cart->first + " got version " + std::to_string(record.version) + " from the record " + record.correlation);
  }

  void at_end(const sim::observations& observed, std::vector<sim::violation>& found) override {
    for (const auto& [name, cart] : carts_)
      if (cart.version < cart.records)
        report(found, observed.now,
               std::string(name)
                   .append(" has applied ")
                   .append(std::to_string(cart.version))
                   .append(" of its ")
                   .append(std::to_string(cart.records))
                   .append(" records"));
  }

 private:
  struct cart_progress {
    std::uint64_t records = 0, version = 0;
  };
  std::map<std::string, cart_progress, std::less<>> carts_;
};

}  // namespace

std::unique_ptr<sim::checker> make_applied_once_checker(const sim::plan& plan) {
  return std::make_unique<applied_once_checker>(plan);
}

}  // namespace bv::connector_sim
