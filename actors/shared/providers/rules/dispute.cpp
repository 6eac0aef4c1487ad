#include "actors/shared/processor/contracts/dispute.hpp"

#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/shared/providers/contracts/movements.hpp"
#include "actors/shared/providers/providers.hpp"
#include "actors/shared/providers/rules/dispute_revision.hpp"
#include "actors/shared/providers/views/keys.hpp"
#include "actors/shop/commerce/views/payment_rows.hpp"

namespace bv::processor::dispute {
namespace {

using decision = result<std::vector<event>>;

/// It has to fit into the id of a refund.
constexpr std::size_t id_size_max = 100;
/// The bound of a loss in the payment's contract.
constexpr std::int64_t amount_minor_max = 1'000'000'000'000'000;

/// While the cluster has nodes of version 0.2.0, only what they handle in the same way is recorded.
result<std::uint64_t> event_number(const state& now, std::uint64_t number, bool needs_upgrade,
                                   const runtime::context& ctx) {
  if (now.numbered) return number;
  if (needs_upgrade) BV_TRY(common::require_no_nodes_of_0_2(ctx));
  return common::has_nodes_of_0_2(ctx) ? 0 : number;
}

struct disputed_payment {
  common::money amount;
  std::string order_id, wallet;
};

result<disputed_payment> find_card_payment(const std::string& id, const runtime::context& ctx) {
  using commerce::payment::status;
  const auto paid = ctx.find<commerce::payments_by_customer::payment_row>(commerce::payments_view_name,
                                                                          commerce::payment_key(ctx.self.tenant(), id));
  if (!paid) return unknown("payment_unknown", "there is no payment " + id, "paymentId");
  if (paid->provider != commerce::provider::card ||
      (paid->status != status::captured && paid->status != status::refunded))
    return rejected("not_disputable", "payment " + id + " has no captured card charge");
  return disputed_payment{paid->amount, paid->order_id, {}};
}

/// In any status: the provider may have captured a top-up that was then rejected.
result<disputed_payment> find_top_up(const std::string& id, const runtime::context& ctx) {
  BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  const auto paid = ctx.find<providers::movements::top_up_row>(providers::provider_statements_name,
                                                               providers::top_up_key(ctx.self.tenant(), id));
  if (!paid) return unknown("payment_unknown", "there is no top-up " + id, "paymentId");
  return disputed_payment{paid->amount, {}, paid->wallet};
}

/// What opens it; nothing if that has happened. `Word`: either command, for each may be the first that comes.
template <class Word>
decision opening(const state& now, const Word& told, const runtime::context& about) {
  if (told.amount.minor <= 0)
    return malformed("amount_not_positive", "the disputed amount must be positive", "amount.minor");
  if (now.amount) {
    if (now.payment_id != told.payment_id || now.wallet.empty() == told.top_up)
      return rejected("dispute_exists", "a dispute with this id belongs to payment " + now.payment_id);
    BV_TRY(common::require_same_currency(*now.amount, told.amount));
    return std::vector<event>{};
  }
  if (about.self.id().size() > id_size_max)
    return malformed("id_too_long", "a dispute's id has at most " + std::to_string(id_size_max) + " characters");
  BV_ASSIGN(const auto paid, (told.top_up ? find_top_up : find_card_payment)(told.payment_id, about));
  BV_TRY(common::require_same_currency(paid.amount, told.amount));
  BV_ASSIGN(const auto number, event_number(now, 1, told.inquiry, about));
  return std::vector<event>{opened{std::string(about.self.id()), told.payment_id, paid.order_id, told.amount,
                                   told.reason.value_or(""), about.now, told.inquiry, told.fee, number, paid.wallet}};
}

/// Whether a report is older than what is known.
bool is_outdated(const state& now, status reported, bool inquiry) {
  if (now.inquiry != inquiry) return inquiry;
  if (now.status == status::open) return false;
  return reported == status::open || (now.status == status::won && reported != status::won && !inquiry);
}

decision revise(const state& now, revised change, const runtime::context& ctx) {
  if (is_outdated(now, change.status, change.inquiry)) return std::vector<event>{};
  if (!change.fee) change.fee = now.fee;
  if (change.status == now.status && change.inquiry == now.inquiry && change.fee == now.fee &&
      change.lost_minor == now.lost_minor && change.amount == now.amount)
    return std::vector<event>{};
  BV_ASSIGN(change.number, event_number(now, ctx.version + 1, true, ctx));
  return std::vector<event>{std::move(change)};
}

decision on(const state& now, const open& told, const runtime::context& about) {
  BV_ASSIGN(auto events, opening(now, told, about));
  if (!events.empty()) return events;
  return revise(now, {status::open, told.amount, told.inquiry, told.fee, 0, 0, about.now}, about);
}

decision on(const state& now, const close& told, const runtime::context& about) {
  BV_ASSIGN(auto events, opening(now, told, about));
  closed end{told.outcome, told.amount, about.now, told.inquiry, told.fee ? told.fee : now.fee, told.lost, 0};
  const auto lost_minor = as_revision(end).lost_minor;
  BV_TRY(common::require_same_currency(told.amount, told.lost.value_or(told.amount)));
  if (lost_minor < 0 || lost_minor > (told.outcome == outcome::won ? 0 : amount_minor_max))
    return malformed("out_of_range",
                     "the loss must be 0 to " + std::to_string(amount_minor_max) + ", and 0 for a won dispute",
                     "lost.minor");
  if (now.status != status::open) return revise(now, as_revision(end), about);
  const bool needs_upgrade =
      told.outcome == outcome::prevented || (told.outcome == outcome::lost && lost_minor != told.amount.minor);
  BV_ASSIGN(end.number, event_number(now, about.version + events.size() + 1, needs_upgrade, about));
  events.emplace_back(std::move(end));
  return events;
}

void apply(state& now, const opened& fact) {
  now = {fact.id, fact.payment_id, fact.order_id, fact.amount, fact.reason,     status::open, fact.at,
         fact.at, fact.inquiry,    fact.fee,      0,           fact.number > 0, fact.wallet};
}
void apply(state& now, const revised& fact) {
  now.status = fact.status;
  now.amount = fact.amount;
  now.inquiry = fact.inquiry;
  now.fee = fact.fee;
  now.lost_minor = fact.lost_minor;
  now.numbered = fact.number > 0;
  now.updated_at = fact.at;
}
void apply(state& now, const closed& fact) { apply(now, as_revision(fact)); }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::processor::dispute

std::unique_ptr<bv::runtime::aggregate_type> bv::providers::make_dispute() {
  constexpr std::uint64_t revision = 1;  // earlier snapshots lack lost_minor
  return std::make_unique<runtime::typed_aggregate<processor::dispute::contract>>(revision);
}
