#include <doctest/doctest.h>

#include <cmath>

#include "actors/wallet/cli/model/logistic.hpp"
#include "actors/wallet/cli/model/metrics.hpp"
#include "runtime/random.hpp"

namespace bv::training {
namespace {

std::string csv_error(std::string_view csv, const example_filter& filter = {}) {
  const auto parsed = parse_examples(csv, "fraud", filter);
  return parsed ? "accepted" : parsed.error().code + " " + parsed.error().context;
}

}  // namespace

TEST_CASE("examples: a table is filtered by time and column, and is written as it is read") {
  example_filter filter;
  filter.features = {"b", "a"};
  filter.since = parse_time_or_date("2026-01-02").value();
  filter.before = parse_time_or_date("2026-01-03T00:00:00Z").value();
  const auto examples = parse_examples(
      "id,a,at,b,fraud\nx,1,2026-01-01,2,0\ny,0.1,2026-01-02,,1\nz,NaN,2026-01-02T12:00:00Z,-1e-9,0\nw,5,2026-01-03,6,"
      "1",
      "fraud", filter);
  CHECK(examples_to_csv(examples.value(), "fraud") ==
        "id,at,fraud,b,a\ny,2026-01-02T00:00:00Z,1,,0.1\nz,2026-01-02T12:00:00Z,0,-1e-09,\n");
}

TEST_CASE("examples: the habits of spreadsheets and pandas are read, or named as the cause") {
  example_filter filter;
  filter.since = parse_time_or_date("2026-10-01").value();
  const auto examples =
      parse_examples(";ID;At;a;Fraud;\n0;x;02.10.2026;1,5;True;\n1;y;2026-10-03 09:00:00;2;false;", "fraud", filter);
  CHECK(examples_to_csv(examples.value(), "fraud") ==
        "id,at,fraud,a\nx,2026-10-02T00:00:00Z,1,1.5\ny,2026-10-03T09:00:00Z,0,2\n");
  CHECK(parse_examples("Report,,\na,b,fraud", "fraud", {}).error().message.find("title rows") != std::string::npos);
  CHECK(parse_examples("a,fraud\n\"1,234\",1", "fraud", {}).error().message.starts_with("column 'a': '1,234' "));
  CHECK(parse_time_or_date("2026-13-45").error().message.starts_with("'2026-13-45' "));
}

TEST_CASE("examples: a faulty table is rejected with its line") {
  CHECK(csv_error("") == "examples_invalid 1");
  CHECK(csv_error("a,b\n1,0") == "examples_invalid 1");
  CHECK(csv_error("a,a,fraud\n1,1,0") == "examples_invalid 1");
  CHECK(csv_error("a,fraud\n1,0\n1") == "examples_invalid 3");
  CHECK(csv_error("a,fraud\n1,2") == "examples_invalid 2");
  CHECK(csv_error("a,fraud\n1,") == "examples_invalid 2");
  CHECK(csv_error("a,fraud\n1 kg,1") == "examples_invalid 2");
  CHECK(csv_error("a,fraud\ninf,1") == "examples_invalid 2");
  CHECK(csv_error("a,fraud\n1,1", {.features = {"fraud"}}) == "model_feature_unknown ");
  CHECK(csv_error("a,fraud\n1,1", {.since = timestamp{1}}) == "examples_invalid 1");
}

TEST_CASE("logistic: it finds the weights that produced the labels, despite useless columns") {
  runtime::random_source random(46);
  example_set examples;
  examples.features = {"large", "small", "constant", "absent"};
  for (int i = 0; i < 20'000; ++i) {
    const double large = 1e6 + 1000 * random.fraction(), small = random.fraction() / 1000;
    examples.values.insert(examples.values.end(), {large, small, 0.1, missing_value});
    examples.labels.push_back(random.fraction() < 1 / (1 + std::exp(2 - 0.004 * (large - 1e6) + 3000 * small)));
  }
  const auto fitted = train_logistic(examples, 1).value();
  CHECK(std::abs(fitted.weights[0] / 0.004 - 1) < 0.1);
  CHECK(std::abs(fitted.weights[1] / -3000 - 1) < 0.1);
  CHECK(fitted.weights[2] == 0);
  CHECK(fitted.weights[3] == 0);

  // The intercept has no penalty, so at the minimum the scores add up to the number of positives.
  double sum = 0;
  for (const double score : score_examples(models::scorer::make(fitted).value(), examples)) sum += score;
  CHECK(std::abs(sum - static_cast<double>(count_positives(examples.labels).value())) < 0.01);
}

TEST_CASE("logistic: separable labels and repeated features give finite weights, and one label gives none") {
  auto examples = parse_examples("a,b,fraud\n1,1,0\n2,2,0\n3,3,1\n4,4,1", "fraud", {}).value();
  const auto fitted = train_logistic(examples, 1e-6).value();
  CHECK(fitted.weights[0] == doctest::Approx(fitted.weights[1]));
  const auto scores = score_examples(models::scorer::make(fitted).value(), examples);
  CHECK(scores[1] < 0.01);
  CHECK(scores[2] > 0.99);
  examples.labels.assign(4, false);
  CHECK(train_logistic(examples, 1).error().code == "examples_invalid");
}

TEST_CASE("metrics: they equal their definitions, also with ties") {
  runtime::random_source random(46);
  for (int round = 0; round < 200; ++round) {
    std::vector<bool> labels{true, false};
    for (auto more = random.below(30); more > 0; --more) labels.push_back(random.below(3) == 0);
    std::vector<double> scores(labels.size());
    for (auto& score : scores) score = static_cast<double>(random.below(9)) / 8;
    double pairs = 0, ordered_pairs = 0, precisions = 0, positives = 0, found = 0;
    for (std::size_t i = 0; i < labels.size(); ++i) {
      if (!labels[i]) continue;
      double above = 0, positives_above = 0;
      for (std::size_t j = 0; j < labels.size(); ++j) {
        if (scores[j] >= scores[i]) ++above;
        if (labels[j] && scores[j] >= scores[i]) ++positives_above;
        if (labels[j]) continue;
        ++pairs;
        if (scores[i] >= scores[j]) ordered_pairs += scores[i] == scores[j] ? 0.5 : 1;
      }
      ++positives;
      precisions += positives_above / above;
      if (scores[i] >= 0.5) ++found;
    }
    const auto metrics = measure_scores(scores, labels, 0.5).value();
    REQUIRE(metrics.auc == doctest::Approx(ordered_pairs / pairs));
    REQUIRE(metrics.average_precision == doctest::Approx(precisions / positives));
    REQUIRE(metrics.recall == doctest::Approx(found / positives));
    REQUIRE(metrics.precision * static_cast<double>(metrics.flagged) == doctest::Approx(found));
  }
  CHECK(measure_scores({0.5, 0.5}, {true, false}, 1).value().log_loss == doctest::Approx(std::log(2)));
}

}  // namespace bv::training
