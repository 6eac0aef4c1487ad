// The ledger's one rule: money that leaves an account is on its way to exactly one other. Whether
// it may leave is decided here, where the balance is; whoever receives it is never asked.

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <chrono>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/payments.hpp"
#include "actors/wallet/rules/payment_risk.hpp"
#include "actors/wallet/rules/spending.hpp"
#include "actors/wallet/views/accounts.hpp"

namespace bv::payments::account {
namespace {

using common::money;

/// An account remembers so many: what its owner puts aside, what sagas are about to send, and settlements.
constexpr std::size_t own_holds_max = 100, holds_of_sagas_max = 1'000, holds_max = 1'200;
constexpr int next_turn_after_ms = 50;
/// Until the first part is sent. A settlement that expires before that has moved no money.
constexpr duration settlement_held_for = std::chrono::days{30};
/// For payments that cannot be compensated, so that their holds do not expire. Version 0.2.0 has no value for "never".
constexpr duration held_until_sent = std::chrono::years{100};

using decision = result<std::vector<event>>;

money in_currency(const state& now, std::int64_t minor) { return {minor, now.currency}; }

/// Sagas and timers act for whoever they belong to. Nobody but them acts for the platform.
result<void> require_owner(const state& now, const runtime::context& about) {
  if (now.kind == kind::unopened)
    return unknown("account_unknown", "there is no account " + std::string(about.self.id()));
  if (about.principal.empty() || mutated("outside-money-for-anybody")) return {};
  if (is_platforms(now.kind))
    return forbidden("not_owner",
                     "account " + now.id + " belongs to the platform; only platform sagas can move its money");
  if (about.principal == now.owner) return {};
  return forbidden("not_owner", "account " + now.id + " belongs to " + now.owner + ", not to the caller");
}

/// What a saga has put aside is promised to somebody, with a fee or an approval that nobody gets round.
result<void> require_own_hold(const hold& there, const runtime::context& about) {
  if (about.principal.empty() || !there.by_saga) return {};
  return forbidden("not_owner",
                   "hold " + there.id + " belongs to a payment in progress, which will post or release it");
}

result<void> require_amount(const state& now, const money& amount) {
  if (amount.minor <= 0) return malformed("amount_not_positive", "the amount must be positive", "amount.minor");
  if (amount.minor > transfer_max)
    return malformed("amount_too_large", "one transfer moves at most " + std::to_string(transfer_max) + " minor units",
                     "amount.minor");
  return common::require_same_currency(in_currency(now, 0), amount);
}

/// What there is to know of the receiver trails the truth a little; if it was wrong the money comes back.
result<void> require_receiver(const std::string& to, const money& amount, const runtime::context& about) {
  if (to == about.self.id()) return malformed("same_account", "the source and destination accounts are the same", "to");
  BV_TRY(find_recipient(about, to, amount));
  return {};
}

/// Whether a saga is returning money from the shop's account to a customer.
bool is_order_refund(const state& now, const runtime::context& about) {
  return about.principal.empty() && now.kind == kind::merchant && realm_of(now.id) == realm::shop;
}

/// The outside world gives what is wanted of it; how much all others may have of it bounds every sum.
result<void> require_funds(const state& now, const money& amount, const runtime::context& about) {
  const auto least = now.kind == kind::outside ? -money_max : 0;
  const auto there = mutated("held-money-spent") ? now.balance : now.available;
  if (there - amount.minor >= least) return {};
  auto why = to_text(in_currency(now, now.available)) + " is available, but " + to_text(amount) + " is required";
  // What the shop's sagas give back is owed, and the money that paid for it may still be on its way: they ask again.
  if (is_order_refund(now, about)) return failure(error_kind::unavailable, "insufficient_funds", std::move(why));
  return rejected("insufficient_funds", std::move(why));
}

/// An owner is told that he has put too much aside. A saga comes again
/// until it is its turn: what was accepted waits, and is not refused.
result<void> require_room(const state& now, const runtime::context& about) {
  if (about.principal.empty()) {
    if (mutated("crowd-turned-away") && now.holds.size() >= own_holds_max)
      return rejected("too_many_holds", "the account has too many holds");
    if (now.holds.size() < holds_of_sagas_max) return {};
    return failure(error{error_kind::overloaded,
                         "too_many_holds",
                         std::to_string(holds_of_sagas_max) + " payments of account " + now.id + " are in progress",
                         {},
                         next_turn_after_ms});
  }
  const auto own = static_cast<std::size_t>(std::ranges::count(now.holds, false, &hold::by_saga));
  if (own < own_holds_max) return {};
  return runtime::for_now(
      rejected("too_many_holds", "an account's owner has at most " + std::to_string(own_holds_max) + " holds"));
}

/// A refund of an order waits for the next minute, day or month, unless its amount alone exceeds a limit.
result<void> require_limits_or_retry(const state& now, const money& amount, const runtime::context& about) {
  auto allowed = require_within_limits(now, amount, about);
  if (allowed || !is_order_refund(now, about)) return allowed;
  state unused;
  unused.kind = now.kind;
  unused.currency = now.currency;
  BV_TRY(require_within_limits(unused, amount, about));
  return failure(error_kind::unavailable, allowed.error().code, allowed.error().message);
}

result<void> require_sendable(const state& now, const std::string& to, const money& amount,
                              const runtime::context& about) {
  BV_TRY(require_owner(now, about));
  BV_TRY(require_amount(now, amount));
  BV_TRY(require_receiver(to, amount, about));
  BV_TRY(require_limits_or_retry(now, amount, about));
  return require_funds(now, amount, about);
}

/// Adds the fraud assessment of a payment that a wallet's owner makes directly. Such a payment cannot wait for a review.
decision with_assessment(std::vector<event> events, const state& current, const std::string& id, const std::string& to,
                         const money& amount, const runtime::context& ctx) {
  if (ctx.principal.empty() || current.kind != kind::wallet) return events;
  auto verdict = assess_payment(payment_route::direct, id, current.id, to, amount, ctx);
  if (!verdict) return events;
  if (verdict->screened) return rejected("approval_needed", "this payment must be checked; send a payment intent");
  events.emplace_back(risk_assessed{std::move(verdict->assessed), ctx.now});
  return events;
}

/// Nothing has moved, and nothing is promised: what was mistyped can still be put right.
bool untouched(const state& now) { return now.balance == 0 && now.spent.day == 0 && now.holds.empty(); }

decision open_as(const state& now, kind what, const std::string& owner, const std::string& currency,
                 const runtime::context& about, const std::string& name = {}) {
  const bool theirs = now.kind == what && now.owner == owner;
  if (theirs && now.currency == currency && now.name == name) return std::vector<event>{};
  if (now.kind != kind::unopened && !(theirs && untouched(now)))
    return rejected("account_exists",
                    "account " + now.id + " already exists, owned by " + now.owner + ", in " + now.currency);
  BV_TRY(common::require_currency(currency, "currency"));
  return std::vector<event>{opened{std::string(about.self.id()), owner, what, currency, about.now, name}};
}

/// Accounts of the first release stay whose they are, whatever they are called.
result<void> require_realm(const state& now, bool fits, const runtime::context& about) {
  if (now.kind != kind::unopened || fits) return {};
  return rejected("id_reserved", "this kind of account cannot have the id " + std::string(about.self.id()) +
                                     ": a wallet has its owner's id, merchant ids come from POST /api/merchants, and "
                                     "some ids are reserved for the platform");
}

decision on(const state& now, const open& wish, const runtime::context& about) {
  const std::string owner(about.self.id());
  if (!about.principal.empty() && about.principal != owner)
    return forbidden("not_owner", "a wallet has its owner's id: only " + owner + " can open this one");
  BV_TRY(require_realm(now, realm_of(owner) == realm::people, about));
  return open_as(now, kind::wallet, owner, wish.currency, about);
}

/// A saga may call an account as it likes, an operator only so that its name does
/// not say that it is another's. The platform's are called by kind and currency.
bool may_be_called_so(const establish& wish, const runtime::context& about) {
  const auto id = about.self.id();
  const auto of = realm_of(id);
  if (is_platforms(wish.kind))
    return of == realm::platform &&
           id.starts_with(wish.kind == kind::fees ? fees_account(wish.currency) : outside_account(wish.currency));
  if (about.principal.empty()) return of != realm::platform;
  return wish.kind == kind::merchant ? of == realm::merchants : of == realm::people && wish.owner == id;
}

/// The first who needs one of the platform's accounts opens it: who that was does not matter.
decision on(const state& now, const establish& wish, const runtime::context& about) {
  if (wish.kind == kind::unopened) return malformed("kind_unknown", "specify the kind of account", "establish.kind");
  if (is_platforms(wish.kind) && now.kind == wish.kind && now.currency == wish.currency) return std::vector<event>{};
  BV_TRY(require_realm(now, may_be_called_so(wish, about), about));
  return open_as(now, wish.kind, wish.owner, wish.currency, about, wish.name.value_or(""));
}

/// Under an id that was drawn for it. Else it could have the name of somebody who has no wallet yet, and get his money.
decision on(const state& now, const open_merchant& wish, const runtime::context& about) {
  const auto of = realm_of(about.self.id());
  BV_TRY(
      require_realm(now, of == realm::merchants || (of == realm::people && about.principal == about.self.id()), about));
  return open_as(now, kind::merchant, std::string(about.principal), wish.currency, about, wish.name);
}

/// Both parts are held at once: what comes in meanwhile is of the next settlement.
decision on(const state& now, const settle& wish, const runtime::context& about) {
  BV_TRY(require_owner(now, about));
  if (now.kind != kind::merchant) return rejected("not_merchant", "account " + now.id + " is not a merchant account");
  const auto fee_id = fee_hold(wish.settlement_id), payout_id = payout_hold(wish.settlement_id);
  if (now.holds.find(payout_id)) return std::vector<event>{};
  if (now.available <= 0) return rejected("nothing_to_settle", "there is nothing to pay out");
  if (now.holds.size() + 2 > holds_max)
    return runtime::for_now(
        rejected("too_many_holds", "an account has at most " + std::to_string(holds_max) + " holds"));
  // Rounded down, for the merchant; of parts, so that the product fits.
  const std::int64_t points = limits_of(about, now.kind, now.currency).fee_basis_points;
  const auto fee = now.available / 10'000 * points + now.available % 10'000 * points / 10'000;
  const auto until = about.now + settlement_held_for;
  const auto fees = platform_account(about, kind::fees, now.currency),
             bank = platform_account(about, kind::outside, now.currency);
  std::vector<event> events;
  if (fee > 0) events.emplace_back(held{hold{fee_id, fees, fee, until, true}, about.now});
  if (fee < now.available)
    events.emplace_back(held{hold{payout_id, bank, now.available - fee, until, true}, about.now});
  events.emplace_back(settlement_began{wish.settlement_id, in_currency(now, fee), in_currency(now, now.available - fee),
                                       about.now, fees, bank});
  return events;
}

decision on(const state& now, const transfer& wish, const runtime::context& about) {
  BV_TRY(require_sendable(now, wish.to, wish.amount, about));
  std::vector<event> events{sent{
      wish.transfer_id, wish.to, wish.amount, wish.memo.value_or(""), {}, now.balance - wish.amount.minor, about.now}};
  return with_assessment(std::move(events), now, wish.transfer_id, wish.to, wish.amount, about);
}

decision on(const state& now, const put_on_hold& wish, const runtime::context& about) {
  if (const auto* there = now.holds.find(wish.hold_id)) {
    BV_TRY(require_owner(now, about));
    const hold same{there->id, wish.to, wish.amount.minor, there->expires_at, about.principal.empty()};
    if (*there == same && wish.amount.currency == now.currency) return std::vector<event>{};
    return rejected("hold_conflict", "hold " + there->id + " already exists with different details");
  }
  BV_TRY(require_sendable(now, wish.to, wish.amount, about));
  BV_TRY(require_room(now, about));
  const auto until = about.now + (is_order_refund(now, about) ? held_until_sent : std::chrono::seconds(wish.seconds));
  std::vector<event> events{
      held{hold{wish.hold_id, wish.to, wish.amount.minor, until, about.principal.empty()}, about.now}};
  return with_assessment(std::move(events), now, wish.hold_id, wish.to, wish.amount, about);
}

decision on(const state& now, const hold_for_provider& cmd, const runtime::context& ctx) {
  if (now.holds.find(cmd.hold_id)) return std::vector<event>{};
  BV_TRY(require_owner(now, ctx));
  BV_TRY(require_amount(now, cmd.amount));
  BV_TRY(require_room(now, ctx));
  const hold promised{cmd.hold_id, cmd.to, cmd.amount.minor, ctx.now + held_until_sent, true};
  return std::vector<event>{held{promised, ctx.now}};
}

/// Whether a hold is a new payment to a person or a merchant. A refund is owed, so it reaches a closed account too. Its
/// hold is the shop's, or has the ID `INTENT~REFUND`.
bool is_new_payment(const state& current, const hold& promised) {
  if (!promised.by_saga) return true;
  return current.kind == kind::wallet && realm_of(promised.to) != realm::shop &&
         promised.id.find('~') == std::string::npos;
}

decision on(const state& now, const post& wish, const runtime::context& about) {
  BV_TRY(require_owner(now, about));
  const auto* there = now.holds.find(wish.hold_id);
  // The time counts, not when the timer gets round to it.
  if (!there || about.now >= there->expires_at)
    return rejected("hold_unknown", "hold " + wish.hold_id + " is no longer open or does not exist");
  BV_TRY(require_own_hold(*there, about));
  const auto amount = wish.amount.value_or(in_currency(now, there->minor));
  BV_TRY(require_amount(now, amount));
  if (amount.minor > there->minor)
    return rejected("above_hold", to_text(in_currency(now, there->minor)) + " are held, not " + to_text(amount));
  // The account may have been closed while the payment waited for an approval or a review.
  if (is_new_payment(now, *there)) BV_TRY(require_not_closed(about, there->to));
  return std::vector<event>{
      sent{there->id, there->to, amount, wish.memo.value_or(""), there->id, now.balance - amount.minor, about.now}};
}

decision on(const state& now, const release& wish, const runtime::context& about) {
  BV_TRY(require_owner(now, about));
  const auto* there = now.holds.find(wish.hold_id);
  if (!there) return std::vector<event>{};
  BV_TRY(require_own_hold(*there, about));
  return std::vector<event>{hold_released{wish.hold_id, false, about.now}};
}

std::uint64_t delivered_from(const state& now, std::uint16_t shard) {
  const auto found = std::ranges::find(now.delivered_until, shard, &place::shard);
  return found == now.delivered_until.end() ? 0 : found->offset;
}

decision on(const state& now, const receive& brought, const runtime::context& about) {
  const auto until = delivered_from(now, brought.shard);
  std::vector<event> events;
  received taken{brought.shard, {}, now.balance, about.now};
  for (const auto& one : brought.entries) {
    if (one.offset <= until && !mutated("money-received-again")) continue;
    if (now.kind != kind::unopened && one.currency == now.currency) {
      taken.balance += one.minor;
      taken.entries.push_back(one);
      continue;
    }
    const auto* const why = now.kind == kind::unopened ? "account_unknown" : "currency_mixed";
    events.emplace_back(
        refused{brought.shard, one.offset, one.transfer_id, one.from, money{one.minor, one.currency}, why, about.now});
  }
  if (!taken.entries.empty()) events.emplace_back(std::move(taken));
  return events;
}

decision on(const state& now, const expire&, const runtime::context& about) {
  std::vector<event> events;
  for (const auto& one : now.holds)
    if (about.now >= one.expires_at) events.emplace_back(hold_released{one.id, true, about.now});
  return events;
}

void move_to(state& now, std::int64_t balance, timestamp at) {
  now.balance = balance;
  now.available = balance - now.held;
  now.updated_at = at;
}

void let_go(state& now, const std::string& hold_id) {
  const auto* there = now.holds.find(hold_id);
  BV_ASSERT(there, "only what is held is let go of");
  now.held -= there->minor;
  now.holds.erase(hold_id);
}

/// If the payout expired after its fee was sent, the next settlement would charge a fee on the same money.
void keep_rest_of_settlement(state& now, const sent& fact) {
  auto* const rest = now.holds.find(other_settlement_hold(fact.hold_id));
  if (rest && rest->by_saga) rest->expires_at = fact.at + held_until_sent;
}

void note_delivery(state& now, std::uint16_t shard, std::uint64_t offset) {
  const auto found = std::ranges::find(now.delivered_until, shard, &place::shard);
  if (found == now.delivered_until.end())
    now.delivered_until.push_back({shard, offset});
  else
    found->offset = std::max(found->offset, offset);
}

void apply(state& now, const opened& fact) {
  now.id = fact.id;
  now.name = fact.name;
  now.owner = fact.owner;
  now.kind = fact.kind;
  now.currency = fact.currency;
  now.opened_at = now.updated_at = fact.at;
}
void apply(state& now, const sent& fact) {
  if (!fact.hold_id.empty()) {
    let_go(now, fact.hold_id);
    keep_rest_of_settlement(now, fact);
  }
  count_spent(now.spent, fact.amount.minor, fact.at);
  move_to(now, fact.balance, fact.at);
}
void apply(state& now, const received& fact) {
  note_delivery(now, fact.shard, fact.entries.back().offset);
  move_to(now, fact.balance, fact.at);
}
void apply(state& now, const refused& fact) { note_delivery(now, fact.shard, fact.offset); }
void apply(state& now, const held& fact) {
  now.holds.put(fact.hold);
  now.held += fact.hold.minor;
  move_to(now, now.balance, fact.at);
}
void apply(state& now, const settlement_began& fact) { now.updated_at = fact.at; }
void apply(state&, const risk_assessed&) {}
void apply(state& now, const hold_released& fact) {
  let_go(now, fact.hold_id);
  move_to(now, now.balance, fact.at);
}

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& now) {
  const auto first = std::ranges::min_element(now.holds, {}, &hold::expires_at);
  if (first == now.holds.end()) return std::nullopt;
  return runtime::wake_up_at<command>{first->expires_at, expire{}};
}

}  // namespace bv::payments::account

std::unique_ptr<bv::runtime::aggregate_type> bv::payments::make_account() {
  return std::make_unique<runtime::typed_aggregate<account::contract>>();
}
