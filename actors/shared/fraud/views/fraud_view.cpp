// Joins each assessment with what became of its payment. A successful checkout that is not scored causes none of the
// events that it follows, and a scored one costs one put and no read.

#include "actors/shared/fraud/views/fraud_view.hpp"

#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <functional>
#include <tuple>
#include <utility>

#include "actors/shared/fraud/contracts/bv_fraud_view.hpp"
#include "actors/shared/processor/contracts/dispute.hpp"
#include "actors/shared/risk/rules/assess.hpp"
#include "actors/shared/risk/rules/history.hpp"
#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/intent.hpp"

namespace bv::fraud {
namespace {

using bv_fraud_view::entry;

std::pair<fraud_case::label, bv_fraud_view::source> label_of(const entry& row) {
  using bv_fraud_view::source;
  using fraud_case::label;
  if (row.staff_label != label::none) return {row.staff_label, source::staff};
  if (row.disputed) return {label::fraud, source::dispute};
  if (row.review == fraud_case::status::rejected) return {label::fraud, source::review};
  if (row.review == fraud_case::status::approved) return {label::legitimate, source::review};
  // Nobody can dispute a payment that was not made, so its lack of a dispute means nothing.
  if (row.unpaid) return {label::none, source::none};
  return {label::legitimate, source::undisputed};
}

/// Stripe's two reasons for a payment that the cardholder did not make. Other providers may give none.
bool alleges_fraud(std::string_view reason) {
  return reason.empty() || reason == "fraudulent" || reason == "unrecognized";
}

/// Applies one event.
class fraud_writer {
 public:
  fraud_writer(const runtime::logged_event& logged, runtime::projection_rows& rows)
      : tenant_(logged.entity.tenant()), id_(logged.entity.id()), rows_(rows) {}

  result<void> on(commerce::cart::event& evt) {
    if (auto* const scored = std::get_if<commerce::cart::risk_assessed>(&evt)) {
      add_entry(std::move(scored->assessment));
      return {};
    }
    // A cart also reopens if another cart has taken its order ID.
    const auto& order_id = std::get<commerce::cart::checkout_reopened>(evt).order_id;
    return change_entry(risk::assessment_id("order", order_id),
                        [&](entry& row) { row.unpaid = row.unpaid || row.assessment.payer == id_; });
  }

  result<void> on(payments::account::event& evt) {
    return add_wallet_entry(std::move(std::get<payments::account::risk_assessed>(evt).assessment));
  }

  result<void> on(payments::intent::event& evt) {
    if (auto* const scored = std::get_if<payments::intent::risk_assessed>(&evt))
      return add_wallet_entry(std::move(scored->assessment));
    BV_ASSIGN(const auto refused, find_entry(risk::assessment_id("payment", id_)));
    if (!refused) return {};
    const auto& assessed = refused->assessment;
    BV_TRY(change_party(assessed.payer, [&](risk::party& row) { risk::mark_failed(row.wallet_history, assessed.at); }));
    return change_entry(assessed.id, [](entry& row) { row.unpaid = true; });
  }

  result<void> on(processor::dispute::event& evt) {
    const auto& dispute = std::get<processor::dispute::opened>(evt);
    // Top-ups and charges have no order, and are not scored.
    if (dispute.order_id.empty() || !alleges_fraud(dispute.reason)) return {};
    return change_entry(risk::assessment_id("order", dispute.order_id), [](entry& row) { row.disputed = true; });
  }

  result<void> on(fraud_case::event& evt) {
    if (const auto* const opened = std::get_if<fraud_case::opened>(&evt)) return enqueue(opened->review);
    if (const auto* const labelled = std::get_if<fraud_case::labelled>(&evt))
      return change_entry(id_, [&](entry& row) { row.staff_label = labelled->label; });
    const auto& closed = std::get<fraud_case::closed>(evt);
    rows_.remove(queue_key(closed.due_at));
    return change_entry(id_, [&](entry& row) {
      row.review = closed.status;
      row.unpaid = !closed.proceeds;
    });
  }

  result<void> on(risk::fraud_policy::event& evt) {
    auto key = common::row_key(risk::policy_table, {tenant_, id_});
    if (const auto* const enabled = std::get_if<risk::fraud_policy::enabled>(&evt))
      rows_.put(std::move(key), encode(enabled->policy));
    else
      rows_.remove(std::move(key));
    return {};
  }

 private:
  [[nodiscard]] bytes queue_key(timestamp due_at) const {
    return common::row_key(queue_table, {tenant_, common::ascending(static_cast<std::uint64_t>(due_at.ns))})
        .append(id_);
  }

  [[nodiscard]] result<std::optional<entry>> find_entry(std::string_view id) const {
    return common::row_at<entry>(rows_, common::row_key(entry_table, {tenant_, id}));
  }

  void put_entry(entry& row) {
    std::tie(row.label, row.source) = label_of(row);
    rows_.put(common::row_key(entry_table, {tenant_, row.assessment.id}), encode(row));
  }

  void add_entry(risk::assessment&& assessed) {
    const bool is_flagged = assessed.action != risk::action::allow;
    if (is_flagged)
      rows_.put(common::row_key(flagged_table, {tenant_, common::newest_first(assessed.at) + assessed.id}),
                assessed.id);
    if (risk::lacked_rate(assessed))
      rows_.put(common::row_key(unrated_table, {tenant_, to_string(assessed.subject), assessed.amount.currency}),
                assessed.amount.currency);
    entry row{.assessment = std::move(assessed), .unpaid = is_flagged};
    put_entry(row);
  }

  /// A client chooses its transfer IDs. A repeated one must not replace an entry and its label.
  result<void> add_wallet_entry(risk::assessment assessed) {
    BV_TRY(change_party(assessed.payer, [&](risk::party& row) { risk::add_attempt(row.wallet_history, assessed); }));
    BV_ASSIGN(const auto earlier, find_entry(assessed.id));
    if (!earlier) add_entry(std::move(assessed));
    return {};
  }

  /// No effect if the payment was not assessed.
  result<void> change_entry(std::string_view id, const std::function<void(entry&)>& change) {
    BV_ASSIGN(auto row, find_entry(id));
    if (!row) return {};
    const bool was_fraud = row->label == fraud_case::label::fraud;
    change(*row);
    put_entry(*row);
    if (was_fraud == (row->label == fraud_case::label::fraud)) return {};
    const auto count = [&](std::uint32_t& frauds) { frauds = was_fraud ? frauds - 1 : frauds + 1; };
    const auto& assessed = row->assessment;
    BV_TRY(change_party(assessed.payer, [&](risk::party& party) { count(party.frauds); }));
    if (assessed.subject != risk::subject::wallet) return {};
    return change_party(assessed.destination, [&](risk::party& party) { count(party.frauds_received); });
  }

  result<void> change_party(std::string_view id, const std::function<void(risk::party&)>& change) {
    return common::change_row<risk::party>(rows_, common::row_key(risk::party_table, {tenant_, id}), change);
  }

  /// The assessment can be missing after retention, or be that of another cart that raced for the order's ID. The
  /// review is then listed without a score.
  result<void> enqueue(const fraud_case::review& review) {
    const auto mark_waiting = [&](entry& row) {
      row.review = fraud_case::status::waiting;
      row.due_at = review.due_at;
    };
    BV_ASSIGN(auto found, find_entry(id_));
    entry queued;
    if (found && found->assessment.payer == review.payer) {
      queued = *std::move(found);
      BV_TRY(change_entry(id_, mark_waiting));
    } else {
      queued.assessment = {.id = std::string(id_),
                           .subject = review.payee.empty() ? risk::subject::checkout : risk::subject::wallet,
                           .payer = review.payer,
                           .amount = review.amount,
                           .action = risk::action::review};
    }
    mark_waiting(queued);
    rows_.put(queue_key(review.due_at), encode(queued));
    return {};
  }

  const std::string_view tenant_, id_;
  runtime::projection_rows& rows_;
};

class fraud_projection final : public runtime::projection {
 public:
  [[nodiscard]] std::string name() const override { return std::string(risk::fraud_view_name); }
  [[nodiscard]] std::uint32_t revision() const override { return 1; }
  /// Carts may have a retention rule. A rebuild then has fewer examples.
  [[nodiscard]] bool tolerates_retention() const override { return true; }

  [[nodiscard]] std::vector<runtime::event_interest> interests() const override {
    using runtime::interest_in;
    return {interest_in<commerce::cart::contract, commerce::cart::checkout_reopened, commerce::cart::risk_assessed>(),
            interest_in<payments::account::contract, payments::account::risk_assessed>(),
            interest_in<payments::intent::contract, payments::intent::refused, payments::intent::risk_assessed>(),
            interest_in<processor::dispute::contract, processor::dispute::opened>(),
            interest_in<fraud_case::contract>(),
            interest_in<risk::fraud_policy::contract>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    const auto type = logged.entity.type();
    if (type == "cart") return apply_as<commerce::cart::contract>(logged, rows);
    if (type == "account") return apply_as<payments::account::contract>(logged, rows);
    if (type == "intent") return apply_as<payments::intent::contract>(logged, rows);
    if (type == "dispute") return apply_as<processor::dispute::contract>(logged, rows);
    if (type == "bv_fraud_case") return apply_as<fraud_case::contract>(logged, rows);
    return apply_as<risk::fraud_policy::contract>(logged, rows);
  }

 private:
  template <class Contract>
  static result<void> apply_as(const runtime::logged_event& logged, runtime::projection_rows& rows) {
    typename Contract::event_type evt;
    BV_TRY(Contract::decode(logged.payload, evt));
    return fraud_writer(logged, rows).on(evt);
  }
};

}  // namespace

std::unique_ptr<runtime::projection> make_fraud_view() { return std::make_unique<fraud_projection>(); }

}  // namespace bv::fraud
