#include "actors/shared/risk/rules/assess.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <chrono>
#include <cmath>
#include <limits>
#include <utility>

#include "actors/shared/models/views/deployment.hpp"
#include "actors/shared/risk/rules/exchange_rates.hpp"
#include "actors/shared/risk/rules/history.hpp"

namespace bv::risk {
namespace {

// The first ten are those of payer_features().
constexpr std::array<std::string_view, 15> checkout_features{
    "log_amount",   "log_amount_over_usual", "attempts_1h",    "attempts_24h",    "log_spent_24h",
    "failures_24h", "log_earlier_payments",  "log_days_known", "new_destination", "earlier_frauds",
    "guest",        "countries_differ",      "discounted",     "pays_by_wallet",  "log_units"};
constexpr std::array<std::string_view, 12> wallet_features{
    "log_amount",      "log_amount_over_usual", "attempts_1h",          "attempts_24h",
    "log_spent_24h",   "failures_24h",          "log_earlier_payments", "log_days_known",
    "new_destination", "earlier_frauds",        "to_merchant",          "payee_frauds"};

/// The positions of `log_amount`, `log_amount_over_usual` and `log_spent_24h`.
constexpr std::array<std::size_t, 3> amount_features{0, 1, 4};

constexpr std::size_t reasons_max = 3;
constexpr double missing_feature = std::numeric_limits<double>::quiet_NaN();

void omit_amount_features(std::vector<double>& values) {
  for (const auto position : amount_features)
    if (position < values.size()) values[position] = missing_feature;
}

/// NaN without a rate. An attempt that an older node stored names no currency, and is taken to be in the current one.
double dollars_of(const attempt& past, std::string_view current_currency, exchange_rates rates) {
  if (past.amount) return in_dollars(*past.amount, rates).value_or(missing_feature);
  return has_rate(current_currency, {}) ? past.dollars : missing_feature;
}

double indicator(bool holds) { return holds ? 1 : 0; }

party find_party(const runtime::context& ctx, std::string_view id) {
  return ctx.find<party>(fraud_view_name, common::key_buffer(party_table, {ctx.self.tenant(), id}).view())
      .value_or(party{});
}

/// Failed attempts count as attempts, but say nothing about what is usual for the payer. A sum is missing if one of its
/// amounts is.
std::vector<double> payer_features(const assessment& payment, const history& earlier, std::uint32_t frauds,
                                   exchange_rates rates) {
  const auto current = attempt_of(payment);
  double attempts_1h = 0, attempts_24h = 0, failures_24h = 0, spent_24h = 0, spent = 0, successes = 0;
  bool is_new_destination = true;
  for (const auto& past : earlier.recent) {
    const auto age = current.at - past.at;
    const bool within_day = age < std::chrono::hours{24};
    attempts_1h += indicator(age < std::chrono::hours{1});
    attempts_24h += indicator(within_day);
    failures_24h += indicator(within_day && past.failed);
    if (past.failed) continue;
    successes += 1;
    const auto dollars = dollars_of(past, payment.amount.currency, rates);
    spent += dollars;
    if (within_day) spent_24h += dollars;
    if (past.destination_hash == current.destination_hash) is_new_destination = false;
  }
  const auto amount = in_dollars(payment.amount, rates);
  const auto log_amount = std::log1p(amount.value_or(0));
  const auto known_for = earlier.count == 0 ? duration{} : std::max(current.at - earlier.first_at, duration{});
  std::vector<double> values;
  values.reserve(std::max(checkout_features.size(), wallet_features.size()));
  values.assign({log_amount, successes > 0 ? log_amount - std::log1p(spent / successes) : 0, attempts_1h, attempts_24h,
                 std::log1p(spent_24h), failures_24h, std::log1p(static_cast<double>(earlier.count)),
                 std::log1p(known_for / std::chrono::duration<double, std::chrono::days::period>{1}),
                 indicator(is_new_destination), static_cast<double>(frauds)});
  if (!amount) omit_amount_features(values);
  return values;
}

/// A model can also blame a feature that it expects and did not get. That is no fact about the payment.
std::vector<reason> explain(const models::scorer& model, const models::named_features& input) {
  std::vector<reason> reasons;
  for (auto& found : model.reasons(input, reasons_max)) {
    const auto name = std::ranges::find(input.names, std::string_view(found.feature));
    if (name == input.names.end()) continue;
    const auto value = input.values[static_cast<std::size_t>(name - input.names.begin())];
    if (!std::isnan(value)) reasons.push_back({std::move(found.feature), value, found.log_odds});
  }
  return reasons;
}

verdict apply_policy(const fraud_policy::policy& policy, assessment&& payment, std::string_view payee,
                     const runtime::context& ctx) {
  const models::named_features input{feature_names(payment.subject), payment.values};
  const auto deployed = models::find_deployment(ctx.known, ctx.self.tenant(), policy.model);
  payment.model = policy.model;
  payment.per_dollar = configured_rate(payment.amount.currency, policy.rates).value_or(0);
  if (deployed.current) {
    const auto probability = deployed.current.model->score(input);
    payment.scores.push_back({deployed.current.number, probability, false});
    if (probability > policy.review_above) {
      payment.action = probability > policy.decline_above ? action::decline : action::review;
      payment.reasons = explain(*deployed.current.model, input);
    }
  }
  if (deployed.shadow) payment.scores.push_back({deployed.shadow.number, deployed.shadow.model->score(input), true});
  if (payment.action == action::allow) return {std::move(payment)};
  screening screened{payment.id,     payment.action, payment.payer,         std::string(payee),
                     payment.amount, payment.at,     policy.review_minutes, policy.approve_on_expiry};
  return {std::move(payment), std::move(screened)};
}

}  // namespace

std::span<const std::string_view> feature_names(subject scored) {
  if (scored == subject::checkout) return checkout_features;
  return wallet_features;
}

std::vector<double> training_values(const assessment& assessed) {
  auto values = assessed.values;
  if (assessed.per_dollar == 0 && !has_rate(assessed.amount.currency, {})) omit_amount_features(values);
  return values;
}

bool lacked_rate(const assessment& assessed) { return !assessed.values.empty() && std::isnan(assessed.values.front()); }

std::string assessment_id(std::string_view kind, std::string_view id) {
  auto text = std::string(kind).append(".").append(id);
  return entity_key::is_id(text) ? text : std::string(kind).append(".").append(to_hex(hash128(id)));
}

std::optional<fraud_policy::policy> find_policy(const runtime::context& ctx, subject scored) {
  const common::key_buffer key(policy_table, {ctx.self.tenant(), to_string(scored)});
  return ctx.find<fraud_policy::policy>(fraud_view_name, key.view());
}

verdict assess_checkout(const fraud_policy::policy& policy, assessment payment, const order_traits& order,
                        const history& earlier, const runtime::context& ctx) {
  payment.subject = subject::checkout;
  payment.at = ctx.now;
  payment.values = payer_features(payment, earlier, find_party(ctx, payment.payer).frauds, policy.rates);
  payment.values.insert(payment.values.end(),
                        {indicator(order.is_guest), indicator(order.countries_differ), indicator(order.is_discounted),
                         indicator(order.pays_by_wallet), std::log1p(static_cast<double>(order.units))});
  return apply_policy(policy, std::move(payment), {}, ctx);
}

verdict assess_wallet_payment(const fraud_policy::policy& policy, assessment payment, std::string_view payee,
                              bool to_merchant, const runtime::context& ctx) {
  const auto payer = find_party(ctx, payment.payer);
  payment.subject = subject::wallet;
  payment.at = ctx.now;
  payment.values = payer_features(payment, payer.wallet_history, payer.frauds, policy.rates);
  payment.values.push_back(indicator(to_merchant));
  payment.values.push_back(static_cast<double>(find_party(ctx, payment.destination).frauds_received));
  return apply_policy(policy, std::move(payment), payee, ctx);
}

}  // namespace bv::risk
