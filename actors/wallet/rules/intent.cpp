// What can be known to be wrong is refused here, at once. What only the
// accounts know (is there enough?) a saga finds out, and tells by `refuse`.

#include "actors/wallet/contracts/intent.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/shared/processor/payment_page.hpp"
#include "actors/wallet/payments.hpp"
#include "actors/wallet/rules/payment_risk.hpp"
#include "actors/wallet/rules/withdrawals.hpp"
#include "actors/wallet/views/accounts.hpp"
#include "actors/wallet/views/barcodes.hpp"

namespace bv::payments::intent {
namespace {

using common::money;

constexpr std::size_t refunds_max = 100;

using decision = result<std::vector<event>>;

result<void> require_asked(const state& now, const runtime::context& about) {
  if (now.status != status::unasked) return {};
  return unknown("intent_unknown", "there is no payment " + std::string(about.self.id()));
}

/// The caller's own wallet. An account that only has his name may be somebody else's, or the platform's.
result<statement::account_row> find_wallet(const runtime::context& about, const std::string& caller,
                                           const money& amount) {
  auto found = find_account(about, caller);
  if (!found || found->owner != caller) return unknown("account_unknown", caller + " has no wallet");
  BV_TRY(common::require_same_currency(money{0, found->currency}, amount));
  return *std::move(found);
}

/// A payment out of, or into, the caller's wallet, which has the caller's name.
decision ask(const state& now, asked wish, const runtime::context& about) {
  if (now.status != status::unasked) return rejected("intent_exists", "a payment already exists with the id " + now.id);
  if (wish.amount.minor <= 0) return malformed("amount_not_positive", "the amount must be positive", "amount.minor");
  if (wish.amount.minor > transfer_max)
    return malformed("amount_too_large",
                     "one payment moves at most " + to_text(money{transfer_max, wish.amount.currency}), "amount.minor");
  const std::string caller(about.principal);
  BV_ASSIGN(const auto wallet, find_wallet(about, caller, wish.amount));
  wish.id = about.self.id();
  if (wish.purpose == purpose::top_up) {
    wish.from = platform_account(about, account::kind::outside, wish.amount.currency);
    wish.to = caller;
    return std::vector<event>{std::move(wish)};
  }
  wish.from = caller;
  if (wish.to == caller) return malformed("same_account", "the source and destination accounts are the same", "to");
  BV_TRY(find_recipient(about, wish.to, wish.amount));
  const auto rules = limits_of(about, wallet.kind, wallet.currency);
  if (rules.per_transfer > 0 && wish.amount.minor > rules.per_transfer)
    return rejected("above_limit", to_text(money{rules.per_transfer, wallet.currency}) + " may be sent at a time",
                    "amount");
  wish.needs_approval = rules.approval_above > 0 && wish.amount.minor > rules.approval_above;
  auto verdict = assess_payment(payment_route::intent, wish.id, wish.from, wish.to, wish.amount, about);
  if (!verdict) return std::vector<event>{std::move(wish)};
  wish.screening = std::move(verdict->screened);
  return std::vector<event>{std::move(wish), risk_assessed{std::move(verdict->assessed), about.now}};
}

result<money> amount_of(const barcode_view::barcode_row& code, const pay_barcode& wish) {
  if (code.amount.minor == 0) {
    if (!wish.amount) return malformed("amount_missing", "the barcode has no amount; specify one", "amount");
    BV_TRY(common::require_same_currency(code.amount, *wish.amount));
    return *wish.amount;
  }
  if (wish.amount && *wish.amount != code.amount)
    return rejected("amount_fixed", "the barcode has a fixed amount of " + to_text(code.amount), "amount");
  return code.amount;
}

decision on(const state& now, const pay_barcode& wish, const runtime::context& about) {
  BV_ASSIGN(const auto number, barcode_number(wish.code));
  const auto code = find_barcode(about, number);
  if (!code) return unknown("barcode_unknown", "there is no barcode " + number, "code");
  if (!barcode_says(*code, wish.code))
    return rejected("barcode_forged", "the text does not match barcode " + number + "; scan it again", "code");
  if (code->status == barcode::status::withdrawn)
    return rejected("barcode_withdrawn", "barcode " + number + " was withdrawn", "code");
  if (code->status != barcode::status::live)
    return rejected("barcode_used", "barcode " + number + " is single-use and is already paid or being paid", "code");
  if (code->expires_at.ns != 0 && about.now >= code->expires_at)
    return rejected("barcode_expired", "barcode " + number + " expired at " + to_rfc3339(code->expires_at), "code");
  BV_ASSIGN(auto amount, amount_of(*code, wish));
  return ask(now,
             {.id = {},
              .purpose = purpose::barcode,
              .from = {},
              .to = code->account,
              .amount = std::move(amount),
              .memo = code->memo,
              .barcode = number,
              .needs_approval = false,
              .at = about.now,
              .pay_by = {}},
             about);
}

decision on(const state& now, const send& wish, const runtime::context& about) {
  return ask(now,
             {.id = {},
              .purpose = purpose::gift,
              .from = {},
              .to = wish.to,
              .amount = wish.amount,
              .memo = wish.memo.value_or(""),
              .barcode = {},
              .needs_approval = false,
              .at = about.now,
              .pay_by = {}},
             about);
}
decision on(const state& now, const top_up& wish, const runtime::context& about) {
  if (wish.hosted && runtime::cluster_is_below(about.known, runtime::level_after_0_2))
    return failure(error_kind::unavailable, "cluster_upgrading",
                   "the payment page is available after every node is upgraded; nothing was done");
  return ask(now,
             {.id = {},
              .purpose = purpose::top_up,
              .from = {},
              .to = {},
              .amount = wish.amount,
              .memo = "top-up",
              .barcode = {},
              .needs_approval = false,
              .at = about.now,
              .pay_by = wish.hosted ? about.now + common::page_open_min : timestamp{}},
             about);
}

result<void> require_awaiting(const state& now, const runtime::context& about) {
  BV_TRY(require_asked(now, about));
  if (now.status == status::awaiting_approval) return {};
  return rejected("not_awaiting_approval", "payment " + now.id + " is not awaiting approval");
}

/// Whoever owns one of the two accounts.
bool has_a_side(const state& now, const runtime::context& about) {
  return std::ranges::any_of(std::array{now.from, now.to}, [&](const std::string& id) {
    const auto account = find_account(about, id);
    return about.principal == id || (account && about.principal == account->owner);
  });
}

decision on(const state& now, const approve&, const runtime::context& about) {
  if (!now.approved_by.empty()) return std::vector<event>{};
  BV_TRY(require_awaiting(now, about));
  if (has_a_side(now, about)) return rejected("own_payment", "neither the payer nor the payee may approve the payment");
  return std::vector<event>{approved{std::string(about.principal), about.now}};
}
decision on(const state& now, const decline& wish, const runtime::context& about) {
  BV_TRY(require_awaiting(now, about));
  return std::vector<event>{declined{std::string(about.principal), wish.reason, about.now}};
}

decision on(const state& now, const make_refund& wish, const runtime::context& about) {
  BV_TRY(require_asked(now, about));
  const auto paid = find_account(about, now.to);
  if (!about.principal.empty() && (!paid || about.principal != paid->owner))
    return forbidden("not_owner", "only the payee may refund a payment");
  if (const auto* made = now.refunds.find(wish.refund_id)) {
    const money before{made->minor, now.amount.currency};
    if (!wish.amount || *wish.amount == before) return std::vector<event>{};
    return rejected("refund_conflict", "refund " + made->id + " already exists with the amount " + to_text(before),
                    "refundId");
  }
  if (now.status != status::paid || now.purpose == purpose::top_up)
    return rejected("not_paid", "payment " + now.id + " has no received funds to refund");
  const money left{now.amount.minor - now.refunded, now.amount.currency};
  const auto amount = wish.amount.value_or(left);
  BV_TRY(common::require_same_currency(left, amount));
  if (left.minor == 0 || amount.minor > left.minor)
    return rejected("above_payment", to_text(left) + " remains to be refunded", "amount");
  if (amount.minor <= 0) return malformed("amount_not_positive", "the amount must be positive", "amount.minor");
  if (now.refunds.size() == refunds_max)
    return rejected("too_many_refunds", "a payment has at most " + std::to_string(refunds_max) + " refunds");
  return std::vector<event>{
      refund_asked{{wish.refund_id, amount.minor, refund_status::under_way, wish.reason.value_or(""), about.now},
                   now.to,
                   now.from,
                   amount.currency}};
}

bool ended(const state& now) { return now.status == status::paid || now.status == status::refused; }

decision on(const state& now, const settle&, const runtime::context& about) {
  BV_TRY(require_asked(now, about));
  if (ended(now)) return std::vector<event>{};
  return std::vector<event>{settled{about.now}};
}
decision on(const state& now, const refuse& wish, const runtime::context& about) {
  BV_TRY(require_asked(now, about));
  if (ended(now)) return std::vector<event>{};
  return std::vector<event>{refused{wish.reason, about.now}};
}
decision on(const state& now, const collect& wish, const runtime::context& about) {
  BV_TRY(require_asked(now, about));
  return std::vector<event>{collecting{wish.reference, about.now}};
}
decision on(const state& now, const await_customer& wish, const runtime::context& about) {
  BV_TRY(require_asked(now, about));
  if (ended(now) || now.redirect_url == wish.redirect_url) return std::vector<event>{};
  return std::vector<event>{customer_awaited{wish.redirect_url, about.now}};
}
decision on(const state& now, const end_refund& wish, const runtime::context& about) {
  BV_TRY(require_asked(now, about));
  const auto* there = now.refunds.find(wish.refund_id);
  if (!there || there->status != refund_status::under_way) return std::vector<event>{};
  return std::vector<event>{refund_ended{wish.refund_id, wish.reason, about.now}};
}

void end(state& now, status how, timestamp at) {
  now.status = how;
  now.ended_at = at;
  now.redirect_url.clear();
}

void apply(state& now, const asked& fact) {
  now.id = fact.id;
  now.purpose = fact.purpose;
  now.status = fact.needs_approval ? status::awaiting_approval : status::under_way;
  now.from = fact.from;
  now.to = fact.to;
  now.amount = fact.amount;
  now.memo = fact.memo;
  now.barcode = fact.barcode;
  now.asked_at = fact.at;
  now.pay_by = fact.pay_by;
}
void apply(state& now, const customer_awaited& fact) { now.redirect_url = fact.redirect_url; }
void apply(state& now, const approved& fact) { now.status = status::under_way, now.approved_by = fact.by; }
void apply(state& now, const declined& fact) { now.reason = fact.reason; }
void apply(state& now, const settled& fact) { end(now, status::paid, fact.at); }
void apply(state& now, const refused& fact) {
  end(now, status::refused, fact.at);
  if (now.reason.empty()) now.reason = fact.reason;
}
void apply(state&, const collecting&) {}
void apply(state&, const risk_assessed&) {}
void apply(state& now, const refund_asked& fact) {
  now.refunded += fact.refund.minor;
  now.refunds.put(fact.refund);
}
void apply(state& now, const refund_ended& fact) {
  auto refund = *now.refunds.find(fact.refund_id);
  refund.status = fact.reason.empty() ? refund_status::done : refund_status::refused;
  if (!fact.reason.empty()) {
    refund.reason = fact.reason;
    now.refunded -= refund.minor;
  }
  now.refunds.put(std::move(refund));
}

}  // namespace

decision decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& fact) { apply(now, fact); }, happened);
}

}  // namespace bv::payments::intent

std::unique_ptr<bv::runtime::aggregate_type> bv::payments::make_intent() {
  return std::make_unique<runtime::typed_aggregate<intent::contract>>();
}
