// covers: actors/shared/risk/rules/exchange_rates.cpp
#include "actors/shared/risk/rules/assess.hpp"

#include <bitvelocity/testing.hpp>
#include <cmath>

#include "actors/shared/models/contracts/bv_models.hpp"
#include "actors/shared/models/views/deployment.hpp"
#include "actors/shared/risk/rules/history.hpp"
#include "base/hash.hpp"

namespace bv::risk {
namespace {

using namespace std::chrono_literals;

struct scoring_fixture {
  /// Version 1 gives 0.5 for no attempt in the last hour, 0.73 for one and 0.88 for two. Version 2 always gives 0.99.
  void deploy(std::uint32_t current, std::uint32_t shadow) {
    const std::string view(models::deployment_view_name);
    facts.put(
        view, "default/s/fraud",
        encode(models::bv_models::deployment_row{current, current == 0 ? "" : "a", shadow, shadow == 0 ? "" : "b"}));
    facts.put(view, "default/d/fraud/1", encode(models::definition{{"attempts_1h", "unknown"}, 0, {1, 5}, {0, 0}}));
    facts.put(view, "default/d/fraud/2", encode(models::definition{{"guest"}, 4.6, {0}, {0}}));
  }

  verdict check_out(duration after, const common::money& amount, const std::string& destination = "DE") {
    const runtime::context ctx{test::start + after, self, 0, "ada", "", 0, facts};
    auto outcome =
        assess_checkout(policy, {.id = "order.o", .payer = "ada", .destination = destination, .amount = amount},
                        {.units = 2}, earlier, ctx);
    add_attempt(earlier, outcome.assessed);
    return outcome;
  }

  test::known_facts facts;
  entity_key self = entity_key::trusted("default", "cart", "ada");
  fraud_policy::policy policy{"fraud", 0.5, 0.8, 60, true};
  history earlier;
};

double feature_value(const verdict& outcome, std::string_view name) {
  const auto names = feature_names(outcome.assessed.subject);
  REQUIRE(names.size() == outcome.assessed.values.size());
  return outcome.assessed.values.at(static_cast<std::size_t>(std::ranges::find(names, name) - names.begin()));
}

TEST_CASE("fraud features: they describe the payer's earlier payments, without the one that is scored") {
  scoring_fixture fixture;
  const auto first = fixture.check_out(0h, {9'00, "USD"});
  CHECK(feature_value(first, "log_amount") == doctest::Approx(std::log(10)));
  CHECK(feature_value(first, "attempts_24h") == 0);
  CHECK(feature_value(first, "log_amount_over_usual") == 0);
  CHECK(feature_value(first, "new_destination") == 1);

  fixture.check_out(23h, {5'000'00, "USD"}, "BR");
  mark_failed(fixture.earlier, test::start + 23h);
  fixture.facts.put(std::string(fraud_view_name), "c/default/ada", encode(party{.frauds = 2}));
  const auto third = fixture.check_out(24h, {14'850, "JPY"}, "BR");  // 99 dollars
  CHECK(feature_value(third, "log_amount_over_usual") == doctest::Approx(std::log(10)));
  CHECK(feature_value(third, "attempts_1h") == 0);
  CHECK(feature_value(third, "attempts_24h") == 1);
  CHECK(feature_value(third, "failures_24h") == 1);
  CHECK(feature_value(third, "log_spent_24h") == 0);
  CHECK(feature_value(third, "log_earlier_payments") == doctest::Approx(std::log(3)));
  CHECK(feature_value(third, "log_days_known") == doctest::Approx(std::log(2)));
  CHECK(feature_value(third, "new_destination") == 1);
  CHECK(feature_value(third, "earlier_frauds") == 2);
  CHECK(feature_value(third, "log_units") == doctest::Approx(std::log(3)));
  CHECK(feature_value(fixture.check_out(25h, {9'00, "USD"}), "new_destination") == 0);
}

TEST_CASE("fraud features: they are finite and the history is bounded, for any amounts and times") {
  scoring_fixture fixture;
  fixture.policy.rates = {{"KWD", 1e-6}};
  for (int round = 0; round < 300; ++round) {
    const auto drawn = hash64(std::to_string(round));
    const auto after = std::chrono::minutes{static_cast<std::int64_t>(drawn % 6000) - 3000};
    const auto minor = static_cast<std::int64_t>(drawn >> (1 + drawn % 63));
    const auto outcome = fixture.check_out(after, {minor, round % 2 == 0 ? "KWD" : "IDR"});
    for (const auto value : outcome.assessed.values) REQUIRE(std::isfinite(value));
    if (drawn % 3 == 0) mark_failed(fixture.earlier, test::start + after);
    REQUIRE(fixture.earlier.recent.size() <= recent_attempts_max);
  }
}

TEST_CASE("fraud features: without an exchange rate, the amount features are missing and give no reason") {
  scoring_fixture fixture;
  fixture.deploy(1, 0);
  const models::model::tree blames_missing{{1, 0, 0}, {0, 0, 0}, {5, 0, 0}, {false, false, false}, {0, -1, 1}};
  fixture.facts.put(std::string(models::deployment_view_name), "default/d/fraud/1",
                    encode(models::definition{.features = {"log_amount"}, .trees = {blames_missing}}));
  const auto outcome = fixture.check_out(0h, {7'000'00, "HUF"});
  for (const auto* name : {"log_amount", "log_amount_over_usual", "log_spent_24h"})
    CHECK(std::isnan(feature_value(outcome, name)));
  CHECK(lacked_rate(outcome.assessed));
  CHECK(outcome.assessed.action == action::review);
  CHECK(outcome.assessed.reasons.empty());

  const auto in_usd = fixture.check_out(1h, {9'00, "USD"});
  CHECK(feature_value(in_usd, "log_amount") == doctest::Approx(std::log(10)));
  CHECK(std::isnan(feature_value(in_usd, "log_spent_24h")));
  CHECK(std::isnan(feature_value(in_usd, "log_amount_over_usual")));
  CHECK_FALSE(lacked_rate(in_usd.assessed));
}

TEST_CASE("fraud features: a policy's rates override the built-in ones, and also convert earlier attempts") {
  scoring_fixture fixture;
  fixture.check_out(0h, {7'000'00, "HUF"});
  fixture.policy.rates = {{"HUF", 350}, {"CLP", 950}, {"VND", 25'000}, {"EUR", 0.9}};
  double spent = 0;
  for (const common::money& amount :
       {common::money{7'000'00, "HUF"}, {19'000, "CLP"}, {500'000, "VND"}, {18'00, "EUR"}}) {
    const auto outcome = fixture.check_out(1h, amount);
    spent += 20;
    CHECK(feature_value(outcome, "log_amount") == doctest::Approx(std::log(21)));
    CHECK(feature_value(outcome, "log_spent_24h") == doctest::Approx(std::log1p(spent)));
    CHECK((training_values(outcome.assessed) == outcome.assessed.values));
  }
}

TEST_CASE("fraud features: what older nodes counted as dollars without a rate is missing") {
  scoring_fixture fixture;
  fixture.policy.rates = {{"HUF", 350}};
  const history stored{1, test::start, {{.at = test::start, .dollars = 7000}}};
  fixture.earlier = stored;
  auto outcome = fixture.check_out(1h, {7'000'00, "HUF"});
  CHECK(std::isnan(feature_value(outcome, "log_spent_24h")));
  outcome.assessed.per_dollar = 0;
  CHECK(std::isnan(training_values(outcome.assessed).front()));

  fixture.earlier = stored;
  CHECK(feature_value(fixture.check_out(1h, {9'00, "USD"}), "log_spent_24h") == doctest::Approx(std::log(7001)));
}

TEST_CASE("fraud scoring: the thresholds allow, hold and decline, and only the last two have reasons") {
  scoring_fixture fixture;
  fixture.deploy(1, 0);
  const auto allowed = fixture.check_out(0min, {10'00, "USD"});
  CHECK((allowed.assessed.scores == std::vector{score{1, 0.5, false}}));
  CHECK(allowed.assessed.reasons.empty());
  CHECK_FALSE(allowed.screened.has_value());

  const auto held = fixture.check_out(1min, {10'00, "USD"});
  CHECK((held.assessed.reasons == std::vector{reason{"attempts_1h", 1, 1}}));
  CHECK(
      (held.screened == screening{"order.o", action::review, "ada", "", {10'00, "USD"}, test::start + 1min, 60, true}));

  CHECK(fixture.check_out(2min, {10'00, "USD"}).screened.value().action == action::decline);
  CHECK(fixture.earlier.recent.back().failed);
}

TEST_CASE("fraud scoring: without a current version every payment is allowed, whatever the shadow version says") {
  scoring_fixture fixture;
  CHECK(fixture.check_out(0min, {10'00, "USD"}).assessed.scores.empty());
  fixture.deploy(0, 2);
  const auto outcome = fixture.check_out(1min, {10'00, "USD"});
  CHECK_FALSE(outcome.screened.has_value());
  REQUIRE(outcome.assessed.scores.size() == 1);
  CHECK(outcome.assessed.scores.front().shadow);
  CHECK(outcome.assessed.scores.front().score > 0.98);
}

TEST_CASE("fraud scoring: an assessment's ID is always an entity ID") {
  CHECK(assessment_id("order", "o-1") == "order.o-1");
  CHECK(entity_key::is_id(assessment_id("transfer", "ada.a b/c")));
  CHECK(entity_key::is_id(assessment_id("payment", std::string(128, 'x'))));
}

}  // namespace
}  // namespace bv::risk
