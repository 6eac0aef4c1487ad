#include "actors/shared/providers/contracts/debit.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/money.hpp>

#include "actors/providers_aggregates.hpp"
#include "actors/wallet/views/accounts.hpp"

namespace bv::providers::debit {
namespace {

using decision = result<std::vector<event>>;

given_back giving_back(const state& now, const std::string& reference, std::int64_t minor,
                       const runtime::context& about) {
  return {std::string(about.self.id()),
          static_cast<std::uint32_t>(now.refunds.size() + 1),
          reference,
          now.wallet,
          {minor, now.amount->currency}};
}

std::int64_t left(const state& now) { return now.taken_minor - now.given_back_minor; }

decision on(const state& now, const open& wish, const runtime::context& about) {
  if (now.closed) return rejected("payment_reversed", "the payment was reversed before this request arrived");
  if (now.amount) return std::vector<event>{};
  const auto wallet = payments::find_account(about, wish.wallet);
  if (!wallet || wallet->kind != payments::account::kind::wallet)
    return unknown("wallet_unknown", wish.wallet + " has no wallet");
  BV_TRY(common::require_same_currency({0, wallet->currency}, wish.amount));
  // The ledger believes that a saga has asked for the approval, and a checkout can't wait for one.
  const auto most = payments::limits_of(about, wallet->kind, wallet->currency).approval_above;
  if (most > 0 && wish.amount.minor > most)
    return rejected("approval_needed",
                    "an order takes at most " + to_text(common::money{most, wallet->currency}) + " from a wallet");
  return std::vector<event>{opened{wish.wallet, wish.amount}};
}

decision on(const state& now, const record_capture& done, const runtime::context& about) {
  if (!now.amount) return unknown("debit_unknown", "no debit was requested");
  if (now.taken_minor > 0) return std::vector<event>{};
  std::vector<event> events{taken{done.minor}};
  if (now.closed) events.emplace_back(giving_back(now, {}, done.minor, about));
  return events;
}

decision on(const state& now, const give_back& wish, const runtime::context& about) {
  if (now.taken_minor == 0) return unknown("debit_unknown", "the debit was not captured");
  // Nothing is left if a reversal has overtaken it, and has given its money back too.
  if (left(now) == 0 || std::ranges::count(now.refunds, wish.reference) > 0) return std::vector<event>{};
  return std::vector<event>{giving_back(now, wish.reference, std::min(wish.minor, left(now)), about)};
}

decision on(const state& now, const close&, const runtime::context& about) {
  if (now.closed) return std::vector<event>{};
  std::vector<event> events{closed{}};
  if (left(now) > 0) events.emplace_back(giving_back(now, {}, left(now), about));
  return events;
}

void apply(state& now, const opened& fact) {
  now.wallet = fact.wallet;
  now.amount = fact.amount;
}
void apply(state& now, const taken& fact) { now.taken_minor = fact.minor; }
void apply(state& now, const given_back& fact) {
  now.given_back_minor += fact.amount.minor;
  now.refunds.push_back(fact.reference);
}
void apply(state& now, const closed&) { now.closed = true; }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::providers::debit

std::unique_ptr<bv::runtime::aggregate_type> bv::providers::make_debit() {
  return std::make_unique<runtime::typed_aggregate<debit::contract>>();
}
