#include "protocols/command_line/text/table.hpp"

#include <algorithm>
#include <numeric>

#include "protocols/command_line/text/plain_text.hpp"

namespace bv::repl {
namespace {

constexpr std::size_t gap = 2;              ///< between columns
constexpr std::size_t narrowest_text = 12;  ///< a text is not cut below that
constexpr std::size_t narrowest_name = 40;  ///< nor the first column's, which names the row: it is what people copy

struct column {
  std::size_t index = 0;
  std::size_t width = 0, width_min = 0;
  bool empty = true, uniform = true;  ///< of the cells
};

column measure(const table& of, std::size_t index) {
  column seen{.index = index, .width = width_of(of.columns[index])};
  seen.width_min = seen.width;
  const auto narrowest = index == 0 ? narrowest_name : narrowest_text;
  for (const auto& row : of.rows) {
    const auto& cell = row[index];
    const auto width = width_of(cell.text);
    seen.width = std::max(seen.width, width);
    seen.width_min = std::max(seen.width_min, cell.kind != cell_kind::words ? width : std::min(width, narrowest));
    seen.empty = seen.empty && cell.text.empty();
    seen.uniform = seen.uniform && cell.text == of.rows.front()[index].text;
  }
  seen.uniform = seen.uniform && of.rows.size() > 1;
  return seen;
}

template <class Width>
std::size_t total(const std::vector<column>& all, Width width) {
  return std::accumulate(all.begin(), all.end(), gap * (all.size() - 1),
                         [&](std::size_t sum, const column& one) { return sum + one.*width; });
}

/// The last column that `dispensable` holds true for goes; the first one names the rows and stays.
template <class Predicate>
bool drop_last(std::vector<column>& all, Predicate dispensable) {
  for (std::size_t i = all.size(); i-- > 1;) {
    if (!dispensable(all[i])) continue;
    all.erase(all.begin() + static_cast<std::ptrdiff_t>(i));
    return true;
  }
  return false;
}

/// Chooses columns and their widths so that the lines fit.
void fit(std::vector<column>& all, std::size_t width) {
  while (total(all, &column::width) > width && drop_last(all, [](const column& one) { return one.empty; })) {
  }
  while (total(all, &column::width_min) > width && drop_last(all, [](const column& one) { return one.uniform; })) {
  }
  while (all.size() > 2 && total(all, &column::width_min) > width) all.pop_back();
  // Names without anything beside them would say little: rather they are cut too.
  if (total(all, &column::width_min) > width) all.front().width_min = std::min(all.front().width_min, narrowest_text);
  if (all.size() > 1 && total(all, &column::width_min) > width) all.pop_back();
  for (auto& one : all) one.width = std::max(one.width_min, std::min(one.width, width));
  // What is too much is taken from the widest, so that short texts stay whole.
  for (auto wide = total(all, &column::width); wide > width; --wide) {
    column* widest = nullptr;
    for (auto& one : all)
      if (one.width > one.width_min && (!widest || one.width > widest->width)) widest = &one;
    if (!widest) return;
    --widest->width;
  }
}

std::string names_of_the_missing(const table& of, const std::vector<column>& kept) {
  std::string names;
  for (std::size_t i = 0; i < of.columns.size(); ++i) {
    const bool shown = std::any_of(kept.begin(), kept.end(), [&](const column& one) { return one.index == i; });
    if (!shown && !measure(of, i).empty) names.append(names.empty() ? "" : ", ").append(of.columns[i]);
  }
  return names;
}

}  // namespace

std::string styled(std::string text, style as, bool colours) {
  if (!colours || text.empty()) return text;
  const char* code = nullptr;
  switch (as) {
    case style::plain: return text;
    case style::faint: code = "\033[2m"; break;
    case style::name: code = "\033[36m"; break;
    case style::heading: code = "\033[1m"; break;
    case style::good: code = "\033[32m"; break;
    case style::bad: code = "\033[31m"; break;
  }
  return code + std::move(text) + "\033[0m";
}

std::size_t width_of(const table& what) {
  std::vector<column> columns;
  for (std::size_t i = 0; i < what.columns.size(); ++i) columns.push_back(measure(what, i));
  return columns.empty() ? 0 : total(columns, &column::width);
}

std::string to_text(const table& what, std::size_t width, std::size_t indent, bool colours) {
  std::vector<column> columns;
  for (std::size_t i = 0; i < what.columns.size(); ++i) columns.push_back(measure(what, i));
  if (columns.empty()) return {};
  const auto room = width > indent ? width - indent : 1;
  if (width > 0) fit(columns, room);

  std::string out;
  const auto add_line = [&](auto text_of, style as) {
    std::string line;
    for (const auto& one : columns) {
      const table_cell& cell = text_of(one.index);
      line += padded(cut(cell.text, one.width), one.width, cell.kind == cell_kind::number);
      if (&one != &columns.back()) line.append(gap, ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    if (!out.empty()) out.append("\n").append(indent, ' ');
    out += styled(std::move(line), as, colours);
  };
  std::vector<table_cell> headings;
  for (std::size_t i = 0; i < what.columns.size(); ++i)
    headings.push_back({what.columns[i], what.rows.empty() ? cell_kind::words : what.rows.front()[i].kind});
  add_line([&](std::size_t i) -> const table_cell& { return headings[i]; }, style::heading);
  for (const auto& row : what.rows) add_line([&](std::size_t i) -> const table_cell& { return row[i]; }, style::plain);
  if (const auto missing = names_of_the_missing(what, columns); !missing.empty())
    out.append("\n")
        .append(indent, ' ')
        .append(styled(wrapped("not shown: " + missing, width, indent), style::faint, colours));
  return out;
}

}  // namespace bv::repl
