#include "tools/bench/retail/invoices.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <fstream>
#include <map>
#include <set>
#include <string_view>

namespace bv::bench::retail {
namespace {

constexpr std::string_view header = "InvoiceNo,StockCode,Description,Quantity,InvoiceDate,UnitPrice,CustomerID,Country";

/// Includes empty cells. Only the description is ever quoted, so the cells after it are counted from the end.
std::vector<std::string> cells_of(const std::string& line) {
  std::vector<std::string> cells(1);
  for (const char character : line) {
    if (character == ',')
      cells.emplace_back();
    else
      cells.back() += character;
  }
  return cells;
}

bool starts_with_digit(const std::string& text) { return !text.empty() && text[0] >= '0' && text[0] <= '9'; }
bool is_positive(const std::string& number) { return std::strtod(number.c_str(), nullptr) > 0; }
bool is_iso_time(const std::string& text) { return text.size() == 19 && text[4] == '-' && text[7] == '-'; }

result<void> read_file(const std::filesystem::path& file, std::map<std::string, invoice>& invoices) {
  std::size_t line_number = 1;
  const auto bad_line = [&](const std::string& expected) {
    return failure(error_kind::invalid, "file_unreadable", "expected " + expected,
                   file.string() + ":" + std::to_string(line_number));
  };
  std::ifstream input(file);
  std::string line;
  if (!std::getline(input, line) || !line.starts_with(header)) return bad_line("the header " + std::string(header));
  while (std::getline(input, line)) {
    ++line_number;
    if (line.empty() || line == "\r") continue;
    const auto cells = cells_of(line);
    if (cells.size() < 8 || !is_iso_time(cells.end()[-4]))
      return bad_line("eight cells, with a date such as 2010-12-01 08:26:00");
    const auto &number = cells[0], &quantity = cells.end()[-5], &time = cells.end()[-4], &price = cells.end()[-3],
               &customer = cells.end()[-2];
    auto sku = cells[1];
    if (!starts_with_digit(number) || !starts_with_digit(sku) || !starts_with_digit(customer) ||
        !is_positive(quantity) || !is_positive(price))
      continue;
    std::erase(sku, ' ');
    for (char& character : sku) character = static_cast<char>(std::toupper(static_cast<unsigned char>(character)));
    auto& skus = invoices.try_emplace(number, invoice{number, customer, time, {}}).first->second.skus;
    if (std::ranges::find(skus, sku) == skus.end()) skus.push_back(sku);
  }
  return {};
}

}  // namespace

result<std::vector<invoice>> read_invoices(const std::filesystem::path& folder) {
  std::error_code fault;
  std::set<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::directory_iterator(folder, fault))
    if (entry.path().extension() == ".csv") files.insert(entry.path());
  if (files.empty())
    return failure(error_kind::invalid, "file_unreadable", "expected a folder of CSV files", folder.string());
  std::map<std::string, invoice> by_number;
  for (const auto& file : files) BV_TRY(read_file(file, by_number));
  std::vector<invoice> invoices;
  invoices.reserve(by_number.size());
  for (auto& entry : by_number) invoices.push_back(std::move(entry.second));
  std::ranges::stable_sort(invoices, {}, &invoice::time);
  return invoices;
}

}  // namespace bv::bench::retail
