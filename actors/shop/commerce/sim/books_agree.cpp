// Reports and invoices, held against the events of orders. That orders agree with payments, and these with the processor,
// `sagas_end` and `money_conserved` see to.

#include <bitvelocity/simulation/checker.hpp>
#include <map>
#include <set>

#include "actors/shop/commerce/contracts/desk.hpp"
#include "actors/shop/commerce/contracts/invoice_book.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/commerce/sim/invariants.hpp"

namespace bv::sim {
namespace {

namespace order = commerce::order;

/// By currency.
using sums = std::map<std::string, std::int64_t>;

/// What the events of one shop come to.
struct shop_count {
  std::map<std::string, common::money> unpaid;       ///< by order
  std::map<std::uint16_t, sums> kept;                ///< by shard
  std::set<std::string> due;                         ///< order and refund, of which there is no document yet
  std::map<std::string, std::uint64_t> last_number;  ///< by book and series
};

class books_agree_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "books_agree";

  explicit books_agree_checker(const plan& of) : judge(invariant_name), plan_(of) {}

  void on_record(const observed_record& record, std::vector<violation>& found) override {
    auto& shop = shops_[record.node];
    if (record.entity.type() == "order")
      for_each_event<order::contract>(record, [&](const auto& event) { see(shop, record, event, found); });
  }

  /// The book's shard may be seen before the order's: so its numbers are read when all is there.
  void at_end(const observations& run, std::vector<violation>& found) override {
    for (const auto& record : run.records)
      if (record.entity.type() == "invoice_book")
        for_each_event<commerce::invoice_book::contract>(
            record, [&](const auto& event) { see(shops_[record.node], record, event, found); });
    if (!run.lost_records.empty()) check_lost_numbers(run, found);
    for (const auto& [node, shop] : shops_)
      for (const auto& paper : shop.due) report(found, run.now, node_name(node) + ": " + paper + " has no number");
    for (const auto& model : run.read_models)
      if (model.name == "orders_by_customer")
        for (const char by : {'c', 'p'}) compare(model, by, run.now, found);
  }

 private:
  /// A document that a promotion has lost may have been sent, so no later one may have its number.
  void check_lost_numbers(const observations& run, std::vector<violation>& found) {
    std::set<std::string> numbers;
    for (const auto* records : {&run.lost_records, &run.records})
      for (const auto& record : *records) {
        if (record.entity.type() != "invoice_book") continue;
        for_each_event<commerce::invoice_book::contract>(record, [&](const auto& event) {
          if (const auto* issued = std::get_if<commerce::invoice_book::issued>(&event))
            for (const auto& document : issued->documents)
              if (!numbers.insert(record.entity.text() + document.number).second)
                report(found, record.committed_at, place_of(record) + ": " + document.number + " is issued twice");
        });
      }
  }

  void see(shop_count& shop, const observed_record& record, const order::event& event, std::vector<violation>& found) {
    const auto id = record.entity.text();
    const auto sell = [&] {
      if (const auto sold = shop.unpaid.extract(id))
        shop.kept[record.shard.value][sold.mapped().currency] += sold.mapped().minor;
    };
    std::visit(
        cases{[&](const order::placed& fact) { shop.unpaid[id] = fact.total; }, [&](const order::paid&) { sell(); },
              [&](const order::refund_recorded& fact) {
                sell();
                shop.kept[record.shard.value][fact.amount.currency] -= fact.amount.minor;
                auto apart = fact.amount.minor;
                for (const auto& part : fact.parts) apart -= part.minor;
                if (!fact.parts.empty() && apart != 0)
                  report(
                      found, record.committed_at,
                      place_of(record) + ": the parts of a refund differ from its total by " + std::to_string(apart));
              },
              [&](const order::invoice_due& fact) {
                shop.due.insert(std::string(record.entity.id()) + " " + fact.refund_id);
              },
              [](const auto&) {}},
        event);
  }

  void see(shop_count& shop, const observed_record& record, const commerce::invoice_book::event& event,
           std::vector<violation>& found) {
    const auto book = record.entity.text();
    if (const auto* fact = std::get_if<commerce::invoice_book::opened>(&event)) {
      shop.last_number[book + "I"] = fact->invoices;
      shop.last_number[book + "C"] = fact->credit_notes;
      return;
    }
    for (const auto& one : std::get<commerce::invoice_book::issued>(event).documents) {
      if (std::stoull(one.number.substr(one.number.rfind('-') + 1)) != ++shop.last_number[book + one.number.front()])
        report(found, record.committed_at, place_of(record) + ": " + one.number + " is not the next number");
      if (shop.due.erase(one.order_id + " " + one.refund_id) == 0)
        report(
            found, record.committed_at,
            place_of(record) + ": " + one.number + " was issued for " + one.order_id + ", which is not due a document");
    }
  }

  /// Keys are f/<tenant>/<by>/<eight bytes of time><currency>…
  void compare(const observations::read_model& model, char by, timestamp now, std::vector<violation>& found) {
    sums missed;
    for (const auto& [shard, kept] : shops_[plan_.where.system_of(model.node)].kept)
      if (model.shards.empty() || model.shards[shard])
        for (const auto& [currency, minor] : kept) missed[currency] += minor;
    for (auto row = model.kept.lower_bound("f/"); row != model.kept.end() && row->first.starts_with("f/"); ++row) {
      const auto rest = std::string_view(row->first).substr(row->first.find('/', 2) + 1);
      commerce::desk::figures counted;
      if (rest.front() == by && decode(row->second, counted))
        missed[std::string(rest.substr(10, 3))] -= counted.net_minor;
    }
    for (const auto& [currency, minor] : missed)
      if (minor != 0)
        report(found, now,
               node_name(model.node) + ": the report by " + (by == 'c' ? "day" : "product") +
                   " differs from the net order totals by " + std::to_string(minor) + " " + currency);
  }

  const plan& plan_;
  std::map<std::uint16_t, shop_count> shops_;
};

}  // namespace

invariant books_agree() {
  return {{books_agree_checker::invariant_name,
           "Reports match the net order totals, and invoice numbers are unique and consecutive."},
          [](const plan& of) -> std::unique_ptr<checker> { return std::make_unique<books_agree_checker>(of); }};
}

}  // namespace bv::sim
