#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/retention.hpp>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/payments.hpp"
#include "actors/wallet/rules/wallet_limits.hpp"
#include "actors/wallet/sagas/deliveries.hpp"
#include "actors/wallet/sagas/payments_sagas.hpp"
#include "actors/wallet/views/audit.hpp"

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

result<std::string> open_balance(std::string_view type, bytes_view encoded) {
  account::state state;
  if (type == "account") BV_TRY(account::contract::decode(encoded, state));
  return state.balance == 0 ? "" : "has a balance of " + common::to_text(common::money{state.balance, state.currency});
}

}  // namespace

bv::domain domain() {
  auto made = bv::domain("payments")
                  .aggregate(aggregates())
                  .view(make_accounts())
                  .view(make_barcodes(), {make_barcode_picture})
                  .view(make_statements(), {make_statement, make_daily_totals})
                  .saga(payments_sagas::definitions())
                  .reaction(payments_sagas::reactions())
                  .delivery(payments_sagas::money_on_its_way())
                  .configured(wallets());
  made.open_item = open_balance;
  return made;
}

}  // namespace bv::payments
