#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace bv {

struct csv_row {
  std::size_t line = 0;  ///< on which it begins
  std::vector<std::string> cells;
};

/// A table as spreadsheets save it (RFC 4180), its lines ended by line feeds. Cells stand between commas, semicolons or
/// tabs, whichever comes first. Spaces around cells, and rows with nothing in them, are left out.
/// Error `quote_open`, with the line as its context.
result<std::vector<csv_row>> read_csv(std::string_view text);

/// Rows of a table that comes in parts.
struct csv_part {
  std::vector<csv_row> rows;
  std::size_t size_bytes = 0, lines = 0;  ///< that they have taken of the text
};

/// The rows that `text` begins with, up to a quote that is not closed. `line` is the number of its first line.
csv_part read_csv_part(std::string_view text, char separator, std::size_t line);

/// One row, with quotes where they are needed and CR LF at its end.
std::string csv_line(const std::vector<std::string>& cells, char separator);

/// A text that no spreadsheet takes for a formula: one that begins as a formula does gets an apostrophe before it.
std::string as_no_formula(std::string_view text);
/// The text that it was.
std::string_view without_formula_guard(std::string_view cell);

}  // namespace bv
