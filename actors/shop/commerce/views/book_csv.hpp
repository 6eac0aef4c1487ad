#pragma once

#include <bitvelocity/toolkit/csv.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/shop/commerce/contracts/desk.hpp"

namespace bv::commerce {

/// The response is built in memory.
inline constexpr std::size_t exported_rows_max = 50'000;

inline auto export_too_large() {
  return common::malformed("too_many_orders",
                           "an export is limited to " + std::to_string(exported_rows_max) +
                               " orders, invoices or payments; choose fewer days",
                           "from");
}

/// Without its currency, as "12.50".
inline std::string decimal_amount(const common::money& amount) {
  const auto text = common::to_text(amount);
  return text.substr(0, text.find(' '));
}

/// A CSV file for accounting. Every text cell is guarded, because customers choose names and order IDs.
class book_csv {
 public:
  /// The byte order mark makes Excel read the file as UTF-8.
  explicit book_csv(std::string_view header) : content_("\xEF\xBB\xBF" + std::string(header) + "\r\n") {}

  /// `last_cells` are not guarded, so they must be numbers or codes.
  void add_row(const std::vector<std::string>& texts, const std::string& currency,
               std::initializer_list<std::int64_t> amounts_minor, std::initializer_list<std::string> last_cells = {}) {
    std::vector<std::string> cells;
    cells.reserve(texts.size() + 1 + amounts_minor.size() + last_cells.size());
    for (const auto& text : texts) cells.push_back(as_no_formula(text));
    cells.push_back(currency);
    for (const auto minor : amounts_minor) cells.push_back(decimal_amount({minor, currency}));
    cells.insert(cells.end(), last_cells);
    content_ += csv_line(cells, ',');
  }

  [[nodiscard]] desk::csv_file file() && { return {"text/csv; charset=utf-8", std::move(content_)}; }

 private:
  std::string content_;
};

}  // namespace bv::commerce
