#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "actors/shop/recommendations/contracts/bv_recommendations.hpp"

namespace bv::recommendations {

using reason = lists::bv_recommendation_reason;

struct suggestion {
  std::string sku;
  reason why;
  friend bool operator==(const suggestion&, const suggestion&) = default;
};

/// What a visitor is interested in. With neither list, the result has only popular products.
struct interests {
  std::vector<std::string> skus = {};
  std::vector<std::string> customers = {};  ///< the principals of one person
  bool popular_only = false;
};

/// The baskets of recent orders, by product and by customer. A change takes one step for each product of its basket.
class basket_index {
 public:
  /// The most suggestions for each reason.
  static constexpr std::size_t suggestions_max = 100;

  /// Adds an unpaid order with distinct SKUs. `page` must not be less than that of earlier orders.
  void add(std::uint64_t page, const std::string& order, const std::string& customer,
           std::span<const std::string> skus);
  /// Only paid orders count. An unknown order is ignored.
  void set_paid(const std::string& order, bool paid);
  /// Removes the orders of earlier pages.
  void drop_before(std::uint64_t page);
  /// Whether most of its products belong to dropped orders, so that a new index would be much smaller.
  [[nodiscard]] bool is_sparse() const;

  /// Distinct products, the best first. It depends only on the sequence of the paid orders that the index has.
  [[nodiscard]] std::vector<suggestion> recommend(const interests& visitor) const;

 private:
  /// Numbers of baskets, ascending.
  using basket_list = std::vector<std::size_t>;
  struct basket {
    std::uint64_t page;
    std::string order, customer;
    std::vector<std::size_t> products = {};
    bool paid = false;
  };
  struct product {
    std::string sku;
    basket_list sales = {};
  };
  struct tally;

  void weigh_history(const std::vector<std::string>& customers, std::vector<tally>& tallies) const;
  void spread_interest(std::size_t seed, std::vector<tally>& tallies) const;
  /// The products with the highest positive scores. Ties are ordered by SKU.
  [[nodiscard]] std::vector<std::size_t> best(std::size_t count_max,
                                              const std::function<double(std::size_t)>& score_of) const;

  std::deque<basket> baskets_;
  std::size_t first_basket_ = 0;  ///< the number of baskets_.front()
  std::size_t lines_ = 0;
  std::vector<product> products_;
  std::map<std::string, std::size_t> basket_by_order_, product_by_sku_;
  std::map<std::string, basket_list> purchases_;  ///< by customer
};

}  // namespace bv::recommendations
