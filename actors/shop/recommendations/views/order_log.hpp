#pragma once

#include <bitvelocity/rows.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/shop/recommendations/views/basket_index.hpp"

namespace bv::recommendations {

/// How much of a tenant's orders is kept. A change of the defaults needs a new revision of the read model.
struct log_limits {
  std::size_t page_bytes = std::size_t{16} * 1024;
  std::uint64_t closed_pages = 128;
};

/// The read model `bv_recommendations`: the baskets of each tenant's recent orders.
std::unique_ptr<runtime::projection> make_order_log(log_limits limits = {});

/// The principal, and the guests that it was before its latest logins.
result<std::vector<std::string>> principals_of(const table& all, std::string_view principal);

/// The index of one tenant's log. Threads: one at a time.
class followed_log {
 public:
  /// Reads the entries that are new since the last call. After an erasure it reads all entries again.
  result<void> catch_up(const table& all);
  [[nodiscard]] const basket_index& index() const { return index_; }

 private:
  void read_entries(std::string_view entries);

  basket_index index_;
  std::uint64_t erasures_ = 0, page_ = 0;
  std::size_t read_bytes_ = 0;  ///< of that page
};

}  // namespace bv::recommendations
