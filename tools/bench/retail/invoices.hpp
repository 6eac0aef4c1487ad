#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/result.hpp"

/// The UCI Online Retail data set (Daqing Chen), as CSV files with ISO dates.
namespace bv::bench::retail {

struct invoice {
  std::string number, customer;
  std::string time;               ///< "2010-12-01 08:26:00"
  std::vector<std::string> skus;  ///< distinct, in the order of their lines
};

/// The sales in the folder's `*.csv` files, the oldest first. It omits cancellations, adjustments, lines without a
/// customer or a price, and charges such as postage. Error: `file_unreadable`, with the file and line.
result<std::vector<invoice>> read_invoices(const std::filesystem::path& folder);

}  // namespace bv::bench::retail
