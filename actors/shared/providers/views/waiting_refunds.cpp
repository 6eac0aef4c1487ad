// Why each booked refund has not reached its customer, and what staff can do about it.

#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <optional>
#include <string>
#include <utility>

#include "actors/shared/providers/contracts/movements.hpp"
#include "actors/shared/providers/providers.hpp"
#include "actors/shared/providers/views/keys.hpp"
#include "actors/shop/commerce/views/payment_rows.hpp"
#include "actors/wallet/contracts/statement.hpp"
#include "actors/wallet/rules/account_names.hpp"

namespace bv::providers {
namespace {

using movements::waiting_cause;
using cause_and_action = std::optional<std::pair<waiting_cause, std::string>>;

result<std::int64_t> ledger_balance(const runtime::asking& from, std::string_view tenant, const std::string& account) {
  const auto* const statements = from.find_view ? from.find_view("statements") : nullptr;
  if (!statements) return 0;
  BV_ASSIGN(const auto newest, common::read_index(*statements, {row_key('l', {tenant, account, ""})}, std::nullopt, 1));
  payments::statement::line line;
  if (!newest.empty()) BV_TRY(decode(newest.front().value, line));
  return line.balance;
}

result<cause_and_action> explain_wallet_refund(const common::money& amount, const runtime::asking& from,
                                               std::string_view tenant) {
  const auto account = payments::shop_account(amount.currency);
  BV_ASSIGN(const auto balance, ledger_balance(from, tenant, account));
  if (balance >= amount.minor)
    return std::pair(waiting_cause::ledger_transfer_pending,
                     "Wait five minutes. If it is still listed, raise the merchants' limits, which apply to " +
                         account + ", and have an operator redrive the wallet-repay saga if it is parked.");
  return std::pair(
      waiting_cause::shop_account_too_low,
      "The account " + account + " has " + to_text(common::money{balance, amount.currency}) +
          ". Top up a wallet and transfer the rest to that account. The refund follows within five minutes.");
}

result<cause_and_action> explain_refund(const movements::movement& refund, commerce::provider method,
                                        const runtime::asking& from, std::string_view tenant) {
  using enum commerce::payment::refund_status;
  const auto path = "POST /api/payments/" + refund.payment_id;
  if (method == commerce::provider::bank_transfer)
    return std::pair(waiting_cause::bank_transfer_due,
                     "Transfer the amount to the customer, then record it with " + path + "/transfer-repayments.");
  if (refund.status == booked) return std::nullopt;  // version 0.2.0 did not track it
  if (method == commerce::provider::wallet) return explain_wallet_refund(refund.amount, from, tenant);
  if (refund.status == owed)
    return std::pair(waiting_cause::provider_not_responding,
                     "The shop retries by itself. If this lasts, check the provider's status and the API key.");
  if (refund.status == pending)
    return std::pair(waiting_cause::pending_at_provider,
                     "Check that your balance at the provider covers refund " + refund.provider_reference + ".");
  return std::pair(waiting_cause::failed_at_provider,
                   "The provider reported " + refund.failure + ". Retry with " + path + "/refunds/" + refund.refund_id +
                       "/retry, or pay in another way and record that with …/settle.");
}

result<movements::waiting_refund_page> list_waiting_refunds(const movements::list_waiting_refunds& query,
                                                            const runtime::asking& from, std::string_view tenant,
                                                            const runtime::projection_view& view) {
  movements::waiting_refund_page page;
  const auto add_row = [&](const common::index_entry& entry) -> result<bool> {
    movements::movement refund;
    BV_TRY(decode(entry.value, refund));
    const auto payment = from.find<commerce::payments_by_customer::payment_row>(
        commerce::payments_view_name, commerce::payment_key(tenant, refund.payment_id));
    if (!payment) return false;
    BV_ASSIGN(auto explained, explain_refund(refund, payment->provider, from, tenant));
    if (!explained) return false;
    page.items.push_back({refund.payment_id, payment->order_id, refund.refund_id, refund.amount, refund.at,
                          explained->first, std::move(explained->second)});
    return true;
  };
  BV_TRY(commerce::expect_payments(from, tenant, view, {waiting_refunds_prefix(tenant)}, 'w', query.cursor, query.limit,
                                   payment_of_movement));
  BV_ASSIGN(page.next_cursor,
            common::fill_page(view, {waiting_refunds_prefix(tenant)}, 'w', query.cursor, query.limit, add_row));
  return page;
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_list_waiting_refunds(common::view_handle view) {
  return std::make_unique<common::query_of<movements::list_waiting_refunds, movements::waiting_refund_page>>(
      std::move(view), list_waiting_refunds);
}

}  // namespace bv::providers
