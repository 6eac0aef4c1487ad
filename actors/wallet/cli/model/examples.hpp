#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <cstddef>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace bv::training {

inline constexpr double missing_value = std::numeric_limits<double>::quiet_NaN();

/// Labelled rows of feature values.
struct example_set {
  std::vector<std::string> features;
  std::vector<double> values;  ///< row by row
  std::vector<bool> labels;
  std::vector<std::string> ids, times;  ///< one for each example; empty texts if the source has none

  [[nodiscard]] std::size_t size() const { return labels.size(); }
  [[nodiscard]] std::span<const double> row(std::size_t index) const {
    return {values.data() + index * features.size(), features.size()};
  }
};

/// The part of a source that is wanted.
struct example_filter {
  std::vector<std::string> features;       ///< empty: all
  std::optional<timestamp> since, before;  ///< inclusive and exclusive

  [[nodiscard]] bool includes(timestamp time) const {
    return (!since || time >= *since) && (!before || time < *before);
  }
};

/// An RFC 3339 time, or a date or time as spreadsheets write it, in UTC. Error `bad_timestamp`.
result<timestamp> parse_time_or_date(std::string_view text);

/// The position of each wanted name among the available ones. Error `model_feature_unknown`.
result<std::vector<std::size_t>> find_features(const std::vector<std::string>& wanted,
                                               const std::vector<std::string>& available);

/// Reads a table with a heading. The column `label` holds 0 or 1, or a word such as True, and the optional column `at`
/// the time. Every other named column except `id` is a feature. An empty cell or NaN is missing. Between semicolons,
/// numbers may have a decimal comma. Errors: `examples_invalid`, `model_feature_unknown`, `quote_open`.
result<example_set> parse_examples(std::string_view csv, const std::string& label, const example_filter& filter);

/// The text that parse_examples() reads back.
std::string examples_to_csv(const example_set& examples, const std::string& label);

/// The shortest text that reads back as the same number; empty for NaN.
std::string number_to_cell(double number);

/// The number of examples with the label 1. Error `examples_invalid` unless both labels occur.
result<std::size_t> count_positives(const std::vector<bool>& labels);

}  // namespace bv::training
