#include <algorithm>
#include <bitvelocity/toolkit/listing.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <chrono>
#include <utility>

#include "actors/shared/fraud/contracts/bv_fraud_view.hpp"
#include "actors/shared/fraud/views/fraud_view.hpp"
#include "actors/shared/models/views/deployment.hpp"
#include "actors/shared/risk/rules/assess.hpp"
#include "actors/shared/risk/rules/exchange_rates.hpp"

namespace bv::fraud {
namespace {

using assessments_query = bv_fraud_view::list_bv_fraud_assessments;
using entry_page = bv_fraud_view::bv_fraud_entry_page;
using examples_query = bv_fraud_view::list_bv_fraud_examples;
using example_page = bv_fraud_view::bv_fraud_example_page;
using status_query = bv_fraud_view::get_bv_fraud_status;
using scoring_status = bv_fraud_view::bv_fraud_status;

result<entry_page> list_assessments(const assessments_query& query, const runtime::asking& /*request*/,
                                    std::string_view tenant, const runtime::projection_view& view) {
  entry_page page;
  const auto append = [&](std::string_view id) -> result<bool> {
    BV_ASSIGN(auto row, common::row_at<bv_fraud_view::entry>(view, common::row_key(entry_table, {tenant, id})));
    if (!row) return false;
    page.items.push_back(*std::move(row));
    return true;
  };
  if (query.assessment) {
    BV_TRY(append(*query.assessment));
    return page;
  }
  const char table = query.list == bv_fraud_view::selection::waiting ? queue_table : flagged_table;
  const auto take = [&](const common::index_entry& found) -> result<bool> {
    if (table == flagged_table) return append(found.value);
    BV_TRY(decode(found.value, page.items.emplace_back()));
    return true;
  };
  const common::index_range range{common::row_key(table, {tenant, ""})};
  BV_ASSIGN(page.next_cursor, common::fill_page(view, range, table, query.cursor, query.limit, take));
  return page;
}

result<example_page> list_examples(const examples_query& query, const runtime::asking& request, std::string_view tenant,
                                   const runtime::projection_view& view) {
  example_page page;
  for (const auto name : risk::feature_names(query.subject)) page.features.emplace_back(name);
  const auto mature_until = request.now - std::chrono::days{query.maturity_days};
  const auto take = [&](const common::index_entry& found) -> result<bool> {
    bv_fraud_view::entry row;
    BV_TRY(decode(found.value, row));
    auto& assessed = row.assessment;
    // The clock of the node that assessed a payment may be ahead of this one's.
    if (row.label == fraud_case::label::none || (query.maturity_days > 0 && assessed.at > mature_until)) return false;
    auto values = risk::training_values(assessed);
    page.items.push_back({std::move(assessed.id), assessed.at, std::move(values), row.label == fraud_case::label::fraud,
                          row.source, std::move(assessed.scores)});
    return true;
  };
  // The IDs of orders sort before those of wallet payments and transfers.
  common::index_range range{common::row_key(entry_table, {tenant, ""})};
  (query.subject == risk::subject::checkout ? range.last : range.first) = "payment.";
  BV_ASSIGN(page.next_cursor, common::fill_page(view, range, entry_table, query.cursor, query.limit, take));
  return page;
}

bv_fraud_view::defect defect_of(const models::deployment& deployed, risk::subject scored) {
  using bv_fraud_view::defect;
  if (!deployed.model_exists) return defect::model_unknown;
  if (!deployed.current) return defect::no_current_version;
  const auto& used = deployed.current.model->features();
  for (const auto name : risk::feature_names(scored))
    if (std::find(used.begin(), used.end(), name) != used.end()) return defect::none;
  return defect::no_known_feature;
}

/// There is at most one row for each ISO 4217 code.
result<std::vector<std::string>> currencies_without_rate(const runtime::projection_view& view, std::string_view tenant,
                                                         risk::subject scored, risk::exchange_rates rates) {
  std::vector<std::string> currencies;
  const auto prefix = common::row_key(unrated_table, {tenant, to_string(scored), ""});
  BV_TRY(view.scan(prefix, prefix + '\xff', false, [&](bytes_view /*key*/, bytes_view currency) {
    if (!risk::has_rate(currency, rates)) currencies.emplace_back(currency);
    return true;
  }));
  return currencies;
}

result<scoring_status> get_status(const status_query& /*query*/, const runtime::asking& request,
                                  std::string_view tenant, const runtime::projection_view& view) {
  scoring_status response;
  for (const auto scored : {risk::subject::checkout, risk::subject::wallet}) {
    const auto key = common::row_key(risk::policy_table, {tenant, to_string(scored)});
    BV_ASSIGN(const auto policy, common::row_at<risk::fraud_policy::policy>(view, key));
    if (!policy) continue;
    const auto deployed =
        request.known ? models::find_deployment(*request.known, tenant, policy->model) : models::deployment{};
    BV_ASSIGN(auto unrated, currencies_without_rate(view, tenant, scored, policy->rates));
    response.policies.push_back(
        {scored, policy->model, deployed.current.number, defect_of(deployed, scored), std::move(unrated)});
  }
  return response;
}

}  // namespace

std::unique_ptr<runtime::query_handler> make_list_assessments(common::view_handle view) {
  return std::make_unique<common::query_of<assessments_query, entry_page>>(std::move(view), list_assessments);
}

std::unique_ptr<runtime::query_handler> make_list_examples(common::view_handle view) {
  return std::make_unique<common::query_of<examples_query, example_page>>(std::move(view), list_examples);
}

std::unique_ptr<runtime::query_handler> make_get_status(common::view_handle view) {
  return std::make_unique<common::query_of<status_query, scoring_status>>(std::move(view), get_status);
}

}  // namespace bv::fraud
