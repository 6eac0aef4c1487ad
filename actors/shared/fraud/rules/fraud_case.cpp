#include "actors/shared/fraud/contracts/fraud_case.hpp"

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <chrono>

#include "actors/fraud_aggregates.hpp"
#include "actors/shared/fraud/contracts/bv_fraud_view.hpp"
#include "actors/shared/fraud/views/fraud_view.hpp"
#include "actors/shared/risk/rules/assess.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"
#include "actors/wallet/views/accounts.hpp"

namespace bv::fraud::fraud_case {
namespace {

using case_decision = result<std::vector<event>>;

result<void> require_third_party(std::string_view payer, std::string_view payee, const runtime::context& ctx) {
  const bool is_party = ctx.principal == payer || ctx.principal == payee || commerce::was_guest(ctx, payer);
  if (ctx.principal.empty() || !is_party) return {};
  return forbidden("fraud_case_yours", "another member of staff must judge a payment that you make or receive");
}

case_decision decide_review(const state& current, status outcome, const runtime::context& ctx) {
  if (!current.review) return runtime::retryable(rejected("fraud_review_not_open", "the payment is not held"));
  BV_TRY(require_third_party(current.review->payer, current.review->payee, ctx));
  if (current.status == outcome) return std::vector<event>{};
  if (current.status != status::waiting)
    return rejected("fraud_review_not_open", "the review has ended as " + std::string(to_string(current.status)));
  return std::vector<event>{
      closed{outcome, outcome == status::approved, std::string(ctx.principal), current.review->due_at}};
}

}  // namespace

case_decision decide(const state& current, const open& cmd, const runtime::context& ctx) {
  if (current.review) return std::vector<event>{};
  auto started = cmd.review;
  started.due_at = ctx.now + std::chrono::minutes{cmd.minutes};
  return std::vector<event>{opened{std::move(started)}};
}

case_decision decide(const state& current, const approve& /*cmd*/, const runtime::context& ctx) {
  return decide_review(current, status::approved, ctx);
}

case_decision decide(const state& current, const reject& /*cmd*/, const runtime::context& ctx) {
  return decide_review(current, status::rejected, ctx);
}

case_decision decide(const state& current, const set_label& cmd, const runtime::context& ctx) {
  const auto entry = ctx.find<bv_fraud_view::entry>(risk::fraud_view_name,
                                                    common::row_key(entry_table, {ctx.self.tenant(), ctx.self.id()}));
  if (!entry) return unknown("fraud_assessment_unknown", "there is no assessment " + std::string(ctx.self.id()));
  const auto& assessed = entry->assessment;
  const auto account =
      assessed.subject == risk::subject::wallet ? payments::find_account(ctx, assessed.destination) : std::nullopt;
  BV_TRY(require_third_party(assessed.payer, account ? account->owner : std::string(), ctx));
  if (current.label == cmd.label) return std::vector<event>{};
  return std::vector<event>{labelled{cmd.label, std::string(ctx.principal)}};
}

case_decision decide(const state& current, const withdraw& /*cmd*/, const runtime::context& /*ctx*/) {
  if (!current.review || current.status != status::waiting) return std::vector<event>{};
  return std::vector<event>{closed{status::withdrawn, false, "", current.review->due_at}};
}

case_decision decide(const state& current, const expire& /*cmd*/, const runtime::context& ctx) {
  if (!current.review || current.status != status::waiting || ctx.now < current.review->due_at)
    return std::vector<event>{};
  return std::vector<event>{closed{status::expired, current.review->approve_on_expiry, "", current.review->due_at}};
}

void evolve(state& current, const opened& evt) {
  current.status = status::waiting;
  current.review = evt.review;
}

void evolve(state& current, const closed& evt) {
  current.status = evt.status;
  current.decided_by = evt.by;
}

void evolve(state& current, const labelled& evt) { current.label = evt.label; }

std::optional<runtime::wake_up_at<command>> wake_up(const state& current) {
  if (!current.review || current.status != status::waiting) return std::nullopt;
  return runtime::wake_up_at<command>{current.review->due_at, expire{}};
}

}  // namespace bv::fraud::fraud_case

std::unique_ptr<bv::runtime::aggregate_type> bv::fraud::make_fraud_case() {
  return std::make_unique<runtime::typed_aggregate<fraud_case::contract>>();
}
