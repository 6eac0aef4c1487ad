#include "actors/shop/catalogue/sheets/reader.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/contract.hpp>
#include <bitvelocity/toolkit/csv.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <set>

#include "actors/shop/catalogue/sheets/exports.hpp"

namespace bv::catalogue::sheets {
namespace {

using product_import::malformed;
using product_import::place;
using lines_read = std::vector<line_read>;
/// By their place in a row. Nothing: it is passed over.
using layout = std::vector<std::optional<column>>;

constexpr std::uint32_t title_lines_max = 20;
/// Has room for a description in each language, in characters of four bytes.
constexpr std::size_t row_bytes_max = std::size_t{352} << 10;

result<habits> habits_in(const product_import::begin& file) {
  return habits_of(file.locale.value_or(""), file.time_zone.value_or(""), file.currency.value_or(""));
}

/// Takes the lines that are whole, each ended by a line feed whatever ended it.
std::string take_lines(std::string& unread, bool last) {
  const auto settled = unread.size() - (!last && unread.ends_with('\r') ? 1 : 0);  // its line feed may follow
  const auto end = last ? settled : std::string_view(unread).substr(0, settled).find_last_of("\r\n") + 1;
  std::string lines;
  for (std::size_t i = 0; i < end; ++i)
    if (unread[i] != '\n' || i == 0 || unread[i - 1] != '\r') lines += unread[i] == '\r' ? '\n' : unread[i];
  unread.erase(0, end);
  return lines;
}

std::string_view take_line(std::string_view& text, place& at) {
  const auto line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(text.size(), line.size() + 1));
  ++at.lines_read;
  return line;
}

/// The name of the column that a heading stands for; empty: none.
std::string_view meaning_of(const std::string& heading, const product_import::begin& file) {
  if (file.headings)
    for (const auto& one : *file.headings)
      if (common::folded(one.heading) == common::folded(heading)) return one.column;
  return heading;
}

/// For a translated export with selected columns, whose headings cannot be recognized by their positions.
bool names_woocommerce_columns(const product_import::begin& file) {
  const auto is_price = [](const product_import::heading& one) {
    return common::folded(one.column) == "regular price";
  };
  return file.headings && std::ranges::any_of(*file.headings, is_price);
}

/// The header is the first line with a column sku or with the headings of an export, and the separator is what shows
/// that. Titles may stand above it. A mapping to native columns means that the file is to be read by those.
void find_header(place& at, std::string_view& text, const product_import::begin& file) {
  const bool is_mapped = file.headings && !file.headings->empty();
  const bool maps_to_export = names_woocommerce_columns(file);
  while (at.separator.empty() && !text.empty() && at.lines_read <= title_lines_max) {
    auto line = take_line(text, at);
    // A script that printed white space first has moved the byte order mark.
    constexpr std::string_view mark = "\xEF\xBB\xBF";
    if (const auto first = line.find_first_not_of(" \t"); first != line.npos && line.substr(first).starts_with(mark))
      line.remove_prefix(first + mark.size());
    for (const char separator : {',', ';', '\t'})
      for (auto& row : read_csv_part(line, separator, 0).rows) {
        const bool has_sku = std::ranges::any_of(row.cells, [&](const auto& heading) {
          return column_named(meaning_of(heading, file)) == column{field::sku};
        });
        if (maps_to_export)
          for (auto& heading : row.cells) heading = std::string(meaning_of(heading, file));
        const auto source = is_mapped && !maps_to_export ? std::string_view() : export_source(row.cells);
        if ((!has_sku && source.empty()) || row.cells.size() <= at.headings.size()) continue;
        at.source = source;
        at.separator = {separator};
        at.headings = std::move(row.cells);
      }
  }
}

result<layout> layout_of(const place& at, const product_import::begin& file) {
  layout columns;
  std::set<column> seen;
  for (const auto& heading : at.headings) {
    const auto meant = meaning_of(heading, file);
    auto& one = columns.emplace_back(column_named(meant));
    if (file.stock && one != column{field::sku} && one != column{field::initial_stock}) {
      one.reset();
      continue;
    }
    if (!one && !meant.empty())
      return bad_cell("file_unreadable", heading,
                      "is not a known column. Map this heading to a column, or mark it as ignored. The columns are " +
                          known_columns());
    if (one && !seen.insert(*one).second)
      return bad_cell("file_unreadable", heading_of(*one), "is in the header twice");
  }
  if (file.stock && !seen.contains({field::initial_stock}))
    return malformed("file_unreadable", "the file has no column stock: map the heading of the quantities to it");
  return columns;
}

line_read read_row(const csv_row& row, const layout& columns, const place& at, const habits& with) {
  line_read line{.number = static_cast<std::uint32_t>(row.line)};
  const auto note = [&](error fault, const std::string& heading) {
    fault.context = heading;
    if (!line.fault) line.fault = std::move(fault);
  };
  std::string_view currency = with.currency;
  for (std::size_t i = 0; i < std::min(columns.size(), row.cells.size()); ++i)
    if (columns[i] == column{field::currency} && !row.cells[i].empty()) currency = row.cells[i];
  if (auto fits = check_cell_count(row.cells, at.headings); !fits) note(std::move(fits).error(), "");
  for (std::size_t i = 0; i < std::min(columns.size(), row.cells.size()); ++i)
    if (columns[i])
      if (auto read = read_cell(line.row, *columns[i], row.cells[i], currency, with); !read)
        note(std::move(read).error(), at.headings[i]);
  return line;
}

/// What it has not taken stays in `text`.
result<lines_read> read_table(place& at, std::string_view& text, bool last, const product_import::begin& file,
                              const habits& with, export_context& context) {
  find_header(at, text, file);
  if (at.separator.empty()) {
    if (!last && at.lines_read <= title_lines_max) return lines_read{};
    return malformed(
        "file_unreadable",
        "no header with a sku column was found in the first lines: map a heading to sku. For a translated "
        "WooCommerce export, export all columns, or map its headings to the English ones, such as Regular price");
  }
  if (at.headings.size() > columns_max)
    return malformed("file_unreadable", "the header has more than " + std::to_string(columns_max) + " columns");
  auto part = read_csv_part(text, at.separator.front(), at.lines_read + 1);
  text.remove_prefix(part.size_bytes);
  at.lines_read += static_cast<std::uint32_t>(part.lines);
  if (!at.source.empty()) return read_export(at, std::move(part.rows), last, file, with, context);
  BV_ASSIGN(const auto columns, layout_of(at, file));
  lines_read lines;
  for (const auto& row : part.rows) lines.push_back(read_row(row, columns, at, with));
  return lines;
}

lines_read read_json_lines(place& at, std::string_view& text) {
  const auto& type = *commerce::product::contract::reflection().find_command("enter")->parameters;
  lines_read lines;
  while (!text.empty()) {
    const auto json = take_line(text, at);
    if (json.find_first_not_of(" \t") == json.npos) continue;
    auto& line = lines.emplace_back(line_read{.number = at.lines_read});
    auto read =
        schema::to_message(type, json).and_then([&](const bytes& message) { return decode(message, line.row.entry); });
    line.row.has_count = json.find("\"initialStock\"") != json.npos;
    if (!read) line.fault = std::move(read).error();
  }
  return lines;
}

}  // namespace

bytes_view next_chunk(bytes_view rest) {
  rest = rest.substr(0, chunk_bytes_max);
  std::ptrdiff_t line_ends = 0;
  for (std::size_t size = 0; size < rest.size(); ++size)
    if ((rest[size] == '\n' || rest[size] == '\r') && ++line_ends > chunk_lines_max) return rest.substr(0, size);
  return rest;
}

result<void> check_cell_count(const std::vector<std::string>& cells, const std::vector<std::string>& headings) {
  for (std::size_t i = 0; i < std::max(headings.size(), cells.size()); ++i) {
    const bool headed = i < headings.size() && !headings[i].empty();
    if (headed ? i < cells.size() : i >= cells.size() || cells[i].empty()) continue;
    const auto named = std::ranges::count_if(headings, [](const auto& heading) { return !heading.empty(); });
    return failure(
        error_kind::invalid, "cells_miscounted",
        "its " + std::to_string(cells.size()) + " cells do not fit under the " + std::to_string(named) + " headings");
  }
  return {};
}

result<void> check_settings(const product_import::begin& file) {
  BV_TRY(habits_in(file));
  if (file.encoding && !is_encoding(*file.encoding))
    return bad_cell("setting_invalid", *file.encoding,
                    "is not a supported encoding such as UTF-8, UTF-16LE, windows-1252 or Shift_JIS");
  for (const auto& one : file.headings.value_or(std::vector<product_import::heading>{}))
    if (!one.column.empty() && !names_woocommerce_columns(file) && !column_named(one.column))
      return bad_cell("setting_invalid", one.column, "is not a known column. The columns are " + known_columns());
  return {};
}

result<std::vector<line_read>> read_chunk(place& at, bytes_view chunk, bool last, const product_import::begin& file,
                                          export_context& context) {
  BV_ASSIGN(const auto with, habits_in(file));
  if (at.encoding.empty()) at.encoding = file.encoding.value_or("");
  BV_TRY(decode_chunk(at, chunk, last, with.legacy_encoding));
  const auto whole_lines = take_lines(at.unread, last);
  std::string_view text = whole_lines;
  BV_ASSIGN(auto lines, file.format == product_import::format::csv ? read_table(at, text, last, file, with, context)
                                                                   : read_json_lines(at, text));
  at.unread.insert(0, text);
  if (at.unread.size() > (last ? 0 : row_bytes_max))
    return malformed("file_unreadable", "line " + std::to_string(at.lines_read + 1) +
                                            (text.empty() ? " does not end" : " opens a quote that is not closed"));
  return lines;
}

}  // namespace bv::catalogue::sheets
