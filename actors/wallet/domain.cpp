#include "actors/wallet/payments.hpp"
#include "actors/wallet/rules/wallet_limits.hpp"
#include "actors/wallet/sagas/deliveries.hpp"
#include "actors/wallet/sagas/payments_sagas.hpp"
#include "actors/wallet/views/audit.hpp"
#include "runtime/log/retention.hpp"

namespace bv::payments {
namespace {

/// Other events may be dropped once they are old.
config::problems check_books_are_kept(const config::values& all) {
  config::problems found;
  for (const auto& rule : all.of<runtime::retention_options>().rules)
    if (runtime::wanted(audited_events(), rule.type))
      found.push_back({error_kind::invalid, "config_value",
                       "events of \"" + rule.type + "\" must be kept forever: ledger verification needs them",
                       "[retention] keep"});
  return found;
}

configuration wallets() {
  auto table = limits_table();
  table.check = check_books_are_kept;
  return {std::move(table), [](const config::values& all) { return settings_of(all.of<wallet_limits>()); }};
}

}  // namespace

bv::domain domain() {
  return bv::domain("payments")
      .aggregate(aggregates())
      .view(make_accounts())
      .view(make_barcodes(), {make_barcode_picture})
      .view(make_statements(), {make_statement, make_daily_totals})
      .saga(payments_sagas::definitions())
      .reaction(payments_sagas::reactions())
      .delivery(payments_sagas::money_on_its_way())
      .configured(wallets());
}

}  // namespace bv::payments
