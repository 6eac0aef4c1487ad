#include "protocols/schema/sagas/dispute.hpp"

#include "actors/common/money.hpp"
#include "actors/domains/commerce/views/payment_rows.hpp"
#include "actors/domains/providers/providers.hpp"

namespace bv::processor::dispute {
namespace {

using decision = result<std::vector<event>>;

/// It has to fit into the id of a refund.
constexpr std::size_t id_size_max = 100;

/// What opens it; nothing if that has happened. `Word`: either command, for each may be the first that comes.
template <class Word>
decision opening(const state& now, const Word& told, const runtime::context& about) {
  using commerce::payment::status;
  if (told.amount.minor <= 0)
    return malformed("amount_not_positive", "the disputed amount must be positive", "amount.minor");
  if (now.amount) {
    if (now.payment_id != told.payment_id)
      return rejected("dispute_exists", "a dispute with this id belongs to payment " + now.payment_id);
    BV_TRY(common::require_same_currency(*now.amount, told.amount));
    return std::vector<event>{};
  }
  if (about.self.id().size() > id_size_max)
    return malformed("id_too_long", "a dispute's id has at most " + std::to_string(id_size_max) + " characters");
  const auto paid = about.find<commerce::payments_by_customer::payment_row>(
      commerce::payments_view_name, commerce::payment_key(about.self.tenant(), told.payment_id));
  if (!paid) return unknown("payment_unknown", "there is no payment " + told.payment_id, "paymentId");
  if (paid->provider != commerce::provider::card ||
      (paid->status != status::captured && paid->status != status::refunded))
    return rejected("not_disputable", "payment " + paid->id + " has no captured card charge");
  BV_TRY(common::require_same_currency(paid->amount, told.amount));
  return std::vector<event>{
      opened{std::string(about.self.id()), paid->id, paid->order_id, told.amount, told.reason.value_or(""), about.now}};
}

decision on(const state& now, const open& told, const runtime::context& about) { return opening(now, told, about); }

decision on(const state& now, const close& told, const runtime::context& about) {
  BV_ASSIGN(auto events, opening(now, told, about));
  if (now.status == status::open) events.emplace_back(closed{told.outcome, told.amount, about.now});
  return events;
}

void apply(state& now, const opened& fact) {
  now = {fact.id, fact.payment_id, fact.order_id, fact.amount, fact.reason, status::open, fact.at, fact.at};
}
void apply(state& now, const closed& fact) {
  now.status = fact.outcome == outcome::lost ? status::lost : status::won;
  now.amount = fact.amount;
  now.updated_at = fact.at;
}

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::processor::dispute

std::unique_ptr<bv::runtime::aggregate_type> bv::providers::make_dispute() {
  return std::make_unique<runtime::typed_aggregate<processor::dispute::contract>>();
}
