#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "base/schema/common.hpp"

/// What is in a cell of a spreadsheet, as it writes it here or there. What can mean two things is refused unless the
/// habits say which. Errors: `bad_number`, `bad_money`, `bad_date`, `bad_yes_no`, `ambiguous`, and of currencies.
namespace bv::catalogue::sheets {

struct habits {
  char decimal = 0;                 ///< '.' or ','; 0: unknown
  std::optional<bool> month_first;  ///< in 01/02/2027
  std::string legacy_encoding;      ///< of what is no Unicode; empty: unknown
  std::string time_zone, currency;  ///< empty: unknown
};

/// Of a locale as de, ja-JP or en_US, which may be empty, as the others may. Error: `setting_invalid`.
result<habits> habits_of(std::string_view locale, std::string_view time_zone = {}, std::string_view currency = {});

/// "1.234,50" and "１２３４．５" are "1234.5".
result<std::string> read_number(std::string_view cell, const habits& with);

/// The currency's sign or code may stand before or behind it.
result<common::money> read_money(std::string_view cell, std::string_view currency, const habits& with);

result<bool> read_yes_no(std::string_view cell);

/// 2027-03-01T09:00:00Z, 2027/3/1 9:00, 2027年3月1日, 01.03.27, 3/1/2027 9:00 AM.
result<timestamp> read_moment(std::string_view cell, const habits& with);

/// A number as "1234.5", for a cell: read_number() reads it whether or not it knows the habits.
std::string number_cell(std::string_view number, char decimal);

/// Without the spaces, no-break spaces, tabs and line breaks around it.
std::string_view trimmed_cell(std::string_view cell);

/// Error `sku_rounded`: a spreadsheet shows a long number as 4.00638E+12, and saves what it shows.
result<void> check_not_rounded(std::string_view sku);

/// Escapes the characters that would not survive an import, as Excel does: a carriage return becomes `_x000D_`.
std::string escaped_cell(std::string_view text);
/// The same for the name in a heading, which would also lose a leading space.
std::string escaped_heading(std::string_view name);
std::string unescaped_cell(std::string_view cell);

/// A fault that quotes the cell: "'1,2,3' is no number".
tl::unexpected<error> bad_cell(const char* code, std::string_view cell, const std::string& why);

}  // namespace bv::catalogue::sheets
