#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace bv::repl {

/// How a text looks on a terminal with colours.
enum class style : std::uint8_t { plain, faint, name, heading, good, bad };

/// The text in its style, if there are colours at all.
std::string styled(std::string text, style as, bool colours);

/// What a cell may not lose: a number that lacks digits is another number.
enum class cell_kind : std::uint8_t {
  words,   ///< may be cut
  whole,   ///< never cut
  number,  ///< never cut, and aligned to the right
};

struct table_cell {
  std::string text;  ///< harmless (plain_text.hpp)
  cell_kind kind = cell_kind::words;
};

struct table {
  std::vector<std::string> columns;
  std::vector<std::vector<table_cell>> rows;  ///< each with a cell for each column
};

/// Columns that it takes if nothing is cut.
std::size_t width_of(const table& what);

/// Lines without the last line's end, each but the first behind `indent` spaces. If the table is wider than `width`
/// columns, what says least goes: first columns that are empty, then the ends of long texts, then columns that say the
/// same in each row, then the last ones. A line below names the columns that are missing. `width` 0: as wide as it is.
std::string to_text(const table& what, std::size_t width, std::size_t indent, bool colours);

}  // namespace bv::repl
