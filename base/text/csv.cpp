#include "base/text/csv.hpp"

#include <algorithm>

namespace bv {
namespace {

/// Takes what stands between quotes from the beginning of `text`. False if they are not closed.
bool take_quoted(std::string_view& text, std::string& cell) {
  do {
    const auto close = text.find('"', 1);
    if (close == text.npos) return false;
    cell += text.substr(1, close - 1);
    text.remove_prefix(close + 1);
    if (text.starts_with('"')) cell += '"';
  } while (text.starts_with('"'));
  return true;
}

/// Apostrophes before it count too, so that guarding can be undone.
bool is_like_formula(std::string_view text) {
  const auto first = text.find_first_not_of('\'');
  return first != text.npos && std::string_view("=+-@\t\r").find(text[first]) != text.npos;
}

}  // namespace

csv_part read_csv_part(std::string_view text, char separator, std::size_t line) {
  const std::string ends{separator, '\n'};
  const auto whole_bytes = text.size();
  csv_part part;
  while (!text.empty()) {
    csv_row row{line + part.lines, {}};
    std::size_t lines = 1;
    for (bool more = true; more;) {
      auto& cell = row.cells.emplace_back();
      text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ')));
      if (text.starts_with('"') && !take_quoted(text, cell)) return part;
      lines += static_cast<std::size_t>(std::ranges::count(cell, '\n'));
      const auto plain = text.substr(0, text.find_first_of(ends));
      cell += plain.substr(0, plain.find_last_not_of(' ') + 1);
      more = plain.size() < text.size() && text[plain.size()] != '\n';
      text.remove_prefix(std::min(text.size(), plain.size() + 1));
    }
    if (!std::ranges::all_of(row.cells, &std::string::empty)) part.rows.push_back(std::move(row));
    part.lines += lines;
    part.size_bytes = whole_bytes - text.size();
  }
  return part;
}

result<std::vector<csv_row>> read_csv(std::string_view text) {
  const bool announced = text.starts_with("sep=") && text.find('\n') == 5;  // as Excel is told
  const auto first = text.find_first_of(",;\t");
  const auto separator = first == text.npos ? ',' : text[first];
  const std::size_t line = announced ? 2 : 1;
  text.remove_prefix(announced ? 6 : 0);
  auto part = read_csv_part(text, separator, line);
  if (part.size_bytes < text.size())
    return failure(error_kind::invalid, "quote_open", "a quote is opened and never closed",
                   std::to_string(line + part.lines));
  return std::move(part.rows);
}

std::string csv_line(const std::vector<std::string>& cells, char separator) {
  std::string line;
  for (const auto& cell : cells) {
    if (&cell != cells.data()) line += separator;
    // Of any separator: who opens the file with another must not get a cell that begins with a formula.
    const bool plain = cell.find_first_of("\",;\t\r\n") == cell.npos && !cell.starts_with(' ') && !cell.ends_with(' ');
    if (!plain) line += '"';
    for (const char c : cell) line.append(c == '"' ? 2 : 1, c);
    if (!plain) line += '"';
  }
  return line + "\r\n";
}

std::string as_no_formula(std::string_view text) { return std::string(is_like_formula(text) ? "'" : "").append(text); }

std::string_view without_formula_guard(std::string_view cell) {
  return cell.substr(cell.starts_with('\'') && is_like_formula(cell) ? 1 : 0);
}

}  // namespace bv
