#include "actors/wallet/cli/model/examples.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/csv.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <charconv>
#include <cmath>
#include <utility>

#include "actors/shop/catalogue/sheets/cells.hpp"

namespace bv::training {
namespace {

constexpr const char* time_heading = "at";
constexpr const char* id_heading = "id";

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
  std::optional<std::size_t> id, time;
  std::vector<std::size_t> features;
  bool allows_decimal_comma = false;
};

/// A heading in another case matches if none matches exactly.
std::optional<std::size_t> find_heading(const std::vector<std::string>& names, const std::string& wanted) {
  if (const auto exact = position_of(names, wanted); exact < names.size()) return exact;
  for (std::size_t i = 0; i < names.size(); ++i)
    if (common::folded(names[i]) == common::folded(wanted)) return i;
  return std::nullopt;
}

/// The column after a trailing separator, or the index that pandas writes.
bool is_unnamed_column(const std::string& heading) { return heading.empty() || heading.starts_with("Unnamed: "); }

result<csv_columns> find_columns(const csv_row& heading, const std::string& label, const example_filter& filter) {
  csv_columns columns;
  const auto& names = columns.headings = heading.cells;
  const auto label_column = find_heading(names, label);
  if (!label_column)
    return invalid_examples("the first row has no column '" + label +
                                "'; remove any title rows above the heading, or name the label's column with --label",
                            heading.line);
  columns.label = *label_column;
  columns.id = find_heading(names, id_heading);
  columns.time = find_heading(names, time_heading);
  if ((filter.since || filter.before) && !columns.time)
    return invalid_examples("--since and --before need a column 'at'", heading.line);
  std::vector<std::string> available;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (is_unnamed_column(names[i])) continue;
    if (std::ranges::count(names, names[i]) > 1)
      return invalid_examples("two columns have the heading '" + names[i] + "'", heading.line);
    if (i != columns.label && columns.id != i && columns.time != i) available.push_back(names[i]);
  }
  BV_TRY(find_features(filter.features, available));
  for (const auto& name : filter.features.empty() ? std::as_const(available) : filter.features)
    columns.features.push_back(position_of(names, name));
  return columns;
}

/// The catalogue's reader of numbers takes no exponents, which features often have.
std::optional<double> parse_cell(std::string cell, const csv_columns& columns) {
  if (cell.empty()) return missing_value;
  if (columns.allows_decimal_comma) std::ranges::replace(cell, ',', '.');
  double number = 0;
  const auto [end, problem] = std::from_chars(cell.data(), cell.data() + cell.size(), number);
  if (problem != std::errc{} || end != cell.data() + cell.size()) return std::nullopt;
  if (std::abs(number) > std::numeric_limits<float>::max()) return std::nullopt;
  return number;
}

std::optional<bool> parse_label(const std::string& cell, const csv_columns& columns) {
  if (const auto number = parse_cell(cell, columns)) {
    if (*number != 0 && *number != 1) return std::nullopt;
    return *number == 1;
  }
  const auto word = catalogue::sheets::read_yes_no(cell);
  if (!word) return std::nullopt;
  return *word;
}

result<void> append_example(example_set& examples, const csv_row& row, const csv_columns& columns,
                            const example_filter& filter) {
  const auto invalid_cell = [&](std::size_t column, const std::string& why) {
    const auto fault = catalogue::sheets::bad_cell("examples_invalid", row.cells[column], why);
    return invalid_examples("column '" + columns.headings[column] + "': " + fault.value().message, row.line);
  };
  if (row.cells.size() != columns.headings.size())
    return invalid_examples("the row has " + std::to_string(row.cells.size()) + " cells, but the heading has " +
                                std::to_string(columns.headings.size()),
                            row.line);
  auto time_text = columns.time ? row.cells[*columns.time] : std::string();
  if (filter.since || filter.before) {
    const auto time = parse_time_or_date(time_text);
    if (!time) return invalid_examples("column 'at': " + time.error().message, row.line);
    if (!filter.includes(*time)) return {};
    time_text = to_rfc3339(*time);
  }
  const auto label = parse_label(row.cells[columns.label], columns);
  if (!label) return invalid_cell(columns.label, "is not a label: write 0 or 1, or true or false");
  examples.labels.push_back(*label);
  examples.ids.push_back(columns.id ? row.cells[*columns.id] : std::string());
  examples.times.push_back(std::move(time_text));
  for (const auto column : columns.features) {
    const auto value = parse_cell(row.cells[column], columns);
    if (!value)
      return invalid_cell(column,
                          "is not a number such as 1234.5 that fits a 32-bit float; --features selects columns");
    examples.values.push_back(*value);
  }
  return {};
}

}  // namespace

result<timestamp> parse_time_or_date(std::string_view text) {
  constexpr std::string_view date = "2026-11-21";
  auto time = parse_rfc3339(std::string(text).append(text.size() == date.size() ? "T00:00:00Z" : ""));
  if (time) return time;
  catalogue::sheets::habits in_utc;
  in_utc.time_zone = "UTC";
  time = catalogue::sheets::read_moment(text, in_utc);
  if (time) return time;
  return catalogue::sheets::bad_cell("bad_timestamp", text,
                                     "is not a date or time such as 2026-10-02 or 2026-10-02T09:00:00Z");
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
  BV_ASSIGN(auto columns, find_columns(lines.front(), label, filter));
  const auto separator = csv.find_first_of(",;\t");
  columns.allows_decimal_comma = separator != csv.npos && csv[separator] == ';';
  example_set examples;
  for (const auto column : columns.features) examples.features.push_back(columns.headings[column]);
  for (std::size_t i = 1; i < lines.size(); ++i) BV_TRY(append_example(examples, lines[i], columns, filter));
  return examples;
}

std::string examples_to_csv(const example_set& examples, const std::string& label) {
  std::vector<std::string> cells{id_heading, time_heading, label};
  cells.insert(cells.end(), examples.features.begin(), examples.features.end());
  auto text = csv_line(cells, ',');
  for (std::size_t i = 0; i < examples.size(); ++i) {
    cells = {examples.ids[i], examples.times[i], examples.labels[i] ? "1" : "0"};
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
