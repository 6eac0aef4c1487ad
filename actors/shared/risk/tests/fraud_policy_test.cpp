// covers: actors/shared/risk/domain.cpp
#include "actors/shared/risk/contracts/fraud_policy.hpp"

#include <bitvelocity/testing.hpp>
#include <limits>

#include "actors/risk_aggregates.hpp"
#include "runtime/upgrading.hpp"

namespace bv::risk::fraud_policy {
namespace {

TEST_CASE("fraud policy: it is switched on and off, and a repetition has no effect") {
  test::scenario<contract> fixture(make_fraud_policy(), "checkout");
  fixture.when(disable{}).without_effect();
  fixture.when(policy{"fraud"}).then({enabled{{"fraud", 0.5, 1, 1440, false}}});
  fixture.when(policy{"fraud"}).without_effect();
  fixture.when(disable{}).then({disabled{}});
  CHECK_FALSE(fixture.current_state().policy.has_value());
}

TEST_CASE("fraud policy: its ID is a subject, and its thresholds are ordered probabilities") {
  test::scenario<contract>(make_fraud_policy(), "orders")
      .when(policy{"fraud"})
      .rejected("fraud_policy_invalid", error_kind::invalid);
  test::scenario<contract> fixture(make_fraud_policy(), "wallet");
  for (const auto& wrong : {policy{"fraud", 0.9, 0.8}, policy{"fraud", -0.1}, policy{"fraud", 0.5, 1.1},
                            policy{"fraud", std::numeric_limits<double>::quiet_NaN()}})
    fixture.when(wrong).rejected("fraud_policy_invalid", error_kind::invalid);
}

TEST_CASE("fraud policy: each exchange rate is a positive number for another known currency") {
  test::scenario<contract> fixture(make_fraud_policy(), "checkout");
  using rates = std::vector<exchange_rate>;
  for (const auto& wrong : {rates{{"huf", 350}}, rates{{"HUF", 0}}, rates{{"HUF", 350}, {"HUF", 360}},
                            rates{{"HUF", std::numeric_limits<double>::quiet_NaN()}}})
    fixture.when(policy{.model = "fraud", .rates = wrong}).rejected("fraud_policy_invalid", error_kind::invalid);
  const policy valid{.model = "fraud", .rates = {{"HUF", 350}}};
  fixture.when(valid).then({enabled{valid}});
  fixture.facts().put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), "6");
  fixture.when(policy{.model = "fraud", .rates = {{"CLP", 950}}})
      .rejected("cluster_upgrading", error_kind::unavailable);
}

TEST_CASE("fraud policy: scoring cannot start during an upgrade") {
  test::scenario<contract> fixture(make_fraud_policy(), "checkout");
  fixture.facts().put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), "5");
  fixture.when(policy{"fraud"}).rejected("cluster_upgrading", error_kind::unavailable);
}

}  // namespace
}  // namespace bv::risk::fraud_policy
