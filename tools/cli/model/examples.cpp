#include "tools/cli/model/examples.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include "base/text/csv.hpp"
#include "base/text/split.hpp"

namespace bv::training {
namespace {

constexpr const char* time_heading = "at";

tl::unexpected<error> invalid_examples(std::string message, std::size_t line) {
  return failure(error_kind::invalid, "examples_invalid", std::move(message), std::to_string(line));
}

/// The number of names if it is absent.
std::size_t position_of(const std::vector<std::string>& names, const std::string& name) {
  return static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
}

struct csv_columns {
  std::vector<std::string> headings;
  std::size_t label = 0;
  std::optional<std::size_t> time;  ///< only if the filter needs it
  std::vector<std::size_t> features;
};

result<csv_columns> find_columns(const csv_row& heading, const std::string& label, const example_filter& filter) {
  csv_columns columns;
  const auto& names = columns.headings = heading.cells;
  for (const auto& name : names)
    if (std::ranges::count(names, name) > 1)
      return invalid_examples("two columns have the heading '" + name + "'", heading.line);
  columns.label = position_of(names, label);
  if (columns.label == names.size())
    return invalid_examples("there is no column '" + label + "'; name the label's column with --label", heading.line);
  if (filter.since || filter.before) columns.time = position_of(names, time_heading);
  if (columns.time == names.size()) return invalid_examples("--since and --before need a column 'at'", heading.line);
  auto available = names;
  std::erase_if(available, [&](const std::string& name) { return name == label || name == time_heading; });
  BV_TRY(find_features(filter.features, available));
  for (const auto& name : filter.features.empty() ? std::as_const(available) : filter.features)
    columns.features.push_back(position_of(names, name));
  return columns;
}

std::optional<double> parse_cell(std::string_view cell) {
  if (cell.empty()) return missing_value;
  double number = 0;
  const auto [end, problem] = std::from_chars(cell.data(), cell.data() + cell.size(), number);
  if (problem != std::errc{} || end != cell.data() + cell.size()) return std::nullopt;
  if (std::abs(number) > std::numeric_limits<float>::max()) return std::nullopt;
  return number;
}

result<void> append_example(example_set& examples, const csv_row& row, const csv_columns& columns,
                            const example_filter& filter) {
  if (row.cells.size() != columns.headings.size())
    return invalid_examples("the row has " + std::to_string(row.cells.size()) + " cells, but the heading has " +
                                std::to_string(columns.headings.size()),
                            row.line);
  if (columns.time) {
    const auto time = parse_time_or_date(row.cells[*columns.time]);
    if (!time) return invalid_examples("column 'at': " + time.error().message, row.line);
    if (!filter.includes(*time)) return {};
    examples.times.push_back(*time);
  }
  const auto label = parse_cell(row.cells[columns.label]);
  if (label != 0.0 && label != 1.0) return invalid_examples("a label must be 0 or 1", row.line);
  examples.labels.push_back(label == 1.0);
  for (const auto column : columns.features) {
    const auto value = parse_cell(row.cells[column]);
    if (!value)
      return invalid_examples("column '" + columns.headings[column] +
                                  "' must be empty or a number that fits a 32-bit float; --features selects columns",
                              row.line);
    examples.values.push_back(*value);
  }
  return {};
}

}  // namespace

result<timestamp> parse_time_or_date(std::string_view text) {
  constexpr std::string_view date = "2026-11-21";
  return parse_rfc3339(std::string(text).append(text.size() == date.size() ? "T00:00:00Z" : ""));
}

result<std::vector<std::size_t>> find_features(const std::vector<std::string>& wanted,
                                               const std::vector<std::string>& available) {
  std::vector<std::size_t> positions;
  for (const auto& name : wanted) {
    positions.push_back(position_of(available, name));
    if (positions.back() == available.size())
      return failure(error_kind::invalid, "model_feature_unknown",
                     "the examples have no feature '" + name + "'; they have " + join(available, ", "));
  }
  return positions;
}

result<example_set> parse_examples(std::string_view csv, const std::string& label, const example_filter& filter) {
  BV_ASSIGN(const auto lines, read_csv(csv));
  if (lines.empty()) return invalid_examples("the file is empty", 1);
  BV_ASSIGN(const auto columns, find_columns(lines.front(), label, filter));
  example_set examples;
  for (const auto column : columns.features) examples.features.push_back(columns.headings[column]);
  for (std::size_t i = 1; i < lines.size(); ++i) BV_TRY(append_example(examples, lines[i], columns, filter));
  return examples;
}

std::string examples_to_csv(const example_set& examples, const std::string& label) {
  std::vector<std::string> cells{time_heading, label};
  cells.insert(cells.end(), examples.features.begin(), examples.features.end());
  auto text = csv_line(cells, ',');
  for (std::size_t i = 0; i < examples.size(); ++i) {
    cells = {to_rfc3339(examples.times[i]), examples.labels[i] ? "1" : "0"};
    for (const double value : examples.row(i)) cells.push_back(number_to_cell(value));
    text += csv_line(cells, ',');
  }
  std::erase(text, '\r');
  return text;
}

std::string number_to_cell(double number) {
  if (std::isnan(number)) return {};
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr};
}

result<std::size_t> count_positives(const std::vector<bool>& labels) {
  const auto positives = static_cast<std::size_t>(std::count(labels.begin(), labels.end(), true));
  if (positives > 0 && positives < labels.size()) return positives;
  return failure(error_kind::invalid, "examples_invalid",
                 "both labels must occur, but " + std::to_string(positives) + " of " + std::to_string(labels.size()) +
                     " examples have the label 1");
}

}  // namespace bv::training
