// The ranking is a walk of two steps. Each seed, a product that the visitor is interested in, divides its weight among
// the latest baskets that contain it, and each basket divides its share among its products. A large basket therefore
// says little about any pair. The sums are divided by the fourth root of each product's sales, so that bestsellers do
// not lead every list.
//
// No pair counts are stored, because a basket of 100 products has 4,950 pairs. Weights are integers, so a sum does not
// depend on the order of its terms.

#include "actors/shop/recommendations/views/basket_index.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace bv::recommendations {
namespace {

constexpr std::size_t seeds_max = 20, baskets_per_seed_max = 200, history_baskets_max = 50;
constexpr std::uint64_t full_weight = std::uint64_t{1} << 40U;
/// Added to a seed's number of baskets, so that a seed with few sales gives each of them little weight.
constexpr std::size_t prior_baskets = 5;
/// Every third place goes to a product that the customer has not bought.
constexpr std::size_t repeats_per_discovery = 2;

std::span<const std::size_t> latest(std::span<const std::size_t> numbers, std::size_t count_max) {
  return numbers.last(std::min(numbers.size(), count_max));
}

void set_listed(std::vector<std::size_t>& numbers, std::size_t number, bool listed) {
  const auto place = std::ranges::lower_bound(numbers, number);
  if (listed)
    numbers.insert(place, number);
  else
    numbers.erase(place);
}

}  // namespace

/// What one request has found out about a product.
struct basket_index::tally {
  std::uint64_t interest = 0, score = 0;
  std::size_t own_baskets = 0;
  const std::string* first_buyer = nullptr;
  bool has_several_buyers = false, is_suggested = false;
};

void basket_index::add(std::uint64_t page, const std::string& order, const std::string& customer,
                       std::span<const std::string> skus) {
  if (!basket_by_order_.try_emplace(order, first_basket_ + baskets_.size()).second) return;
  baskets_.push_back({page, order, customer});
  for (const auto& sku : skus) {
    const auto [entry, is_new] = product_by_sku_.try_emplace(sku, products_.size());
    if (is_new) products_.push_back({sku});
    baskets_.back().products.push_back(entry->second);
  }
  lines_ += skus.size();
}

void basket_index::set_paid(const std::string& order, bool paid) {
  const auto entry = basket_by_order_.find(order);
  if (entry == basket_by_order_.end()) return;
  auto& changed = baskets_[entry->second - first_basket_];
  if (std::exchange(changed.paid, paid) == paid) return;
  for (const auto number : changed.products) set_listed(products_[number].sales, entry->second, paid);
  auto& purchases = purchases_[changed.customer];
  set_listed(purchases, entry->second, paid);
  if (purchases.empty()) purchases_.erase(changed.customer);
}

void basket_index::drop_before(std::uint64_t page) {
  for (; !baskets_.empty() && baskets_.front().page < page; ++first_basket_) {
    const auto& oldest = baskets_.front();
    set_paid(oldest.order, false);
    basket_by_order_.erase(oldest.order);
    lines_ -= oldest.products.size();
    baskets_.pop_front();
  }
}

bool basket_index::is_sparse() const { return products_.size() > 2 * lines_; }

std::vector<suggestion> basket_index::recommend(const interests& visitor) const {
  std::vector<tally> tallies(products_.size());
  for (const auto& sku : visitor.skus)
    if (const auto entry = product_by_sku_.find(sku); entry != product_by_sku_.end())
      tallies[entry->second].interest = full_weight;
  const auto interest_in = [&](std::size_t number) {
    return products_[number].sales.empty() ? 0.0 : static_cast<double>(tallies[number].interest);
  };
  const auto sales_of = [&](std::size_t number) { return static_cast<double>(products_[number].sales.size()); };
  if (!visitor.popular_only) {
    weigh_history(visitor.customers, tallies);
    for (const auto seed : best(seeds_max, interest_in)) spread_interest(seed, tallies);
  }

  const auto repeats = best(
      suggestions_max, [&](std::size_t number) { return tallies[number].own_baskets > 1 ? interest_in(number) : 0.0; });
  // One customer's purchases alone are not shown to others.
  const auto discoveries = best(suggestions_max, [&](std::size_t number) {
    const auto& found = tallies[number];
    if (found.interest > 0 || !found.has_several_buyers) return 0.0;
    return static_cast<double>(found.score) / std::sqrt(std::sqrt(sales_of(number)));
  });

  std::vector<suggestion> suggestions;
  const auto suggest = [&](std::size_t number, reason why) {
    suggestions.push_back({products_[number].sku, why});
    tallies[number].is_suggested = true;
  };
  auto repeat = repeats.begin();
  for (const auto number : discoveries) {
    for (std::size_t i = 0; i < repeats_per_discovery && repeat != repeats.end(); ++i)
      suggest(*repeat++, reason::again);
    suggest(number, reason::together);
  }
  while (repeat != repeats.end()) suggest(*repeat++, reason::again);
  const auto bestsellers = best(suggestions_max, [&](std::size_t number) {
    return tallies[number].interest > 0 || tallies[number].is_suggested ? 0.0 : sales_of(number);
  });
  for (const auto number : bestsellers) suggest(number, reason::popular);
  return suggestions;
}

/// The latest basket has the weight 1/2, the one before it 1/3, and so on.
void basket_index::weigh_history(const std::vector<std::string>& customers, std::vector<tally>& tallies) const {
  basket_list history;
  for (const auto& customer : customers)
    if (const auto entry = purchases_.find(customer); entry != purchases_.end())
      for (const auto number : latest(entry->second, history_baskets_max)) history.push_back(number);
  std::ranges::sort(history);
  const auto recent = latest(history, history_baskets_max);
  auto divisor = recent.size() + 1;
  for (const auto number : recent) {
    for (const auto bought : baskets_[number - first_basket_].products) {
      tallies[bought].interest += full_weight / divisor;
      ++tallies[bought].own_baskets;
    }
    --divisor;
  }
}

void basket_index::spread_interest(std::size_t seed, std::vector<tally>& tallies) const {
  const auto sales = latest(products_[seed].sales, baskets_per_seed_max);
  for (const auto number : sales) {
    const auto& sale = baskets_[number - first_basket_];
    const auto share = tallies[seed].interest / ((sales.size() + prior_baskets) * sale.products.size());
    for (const auto other : sale.products) {
      auto& found = tallies[other];
      found.score += share;
      if (!found.first_buyer) found.first_buyer = &sale.customer;
      found.has_several_buyers = found.has_several_buyers || *found.first_buyer != sale.customer;
    }
  }
}

std::vector<std::size_t> basket_index::best(std::size_t count_max,
                                            const std::function<double(std::size_t)>& score_of) const {
  std::vector<std::pair<double, std::size_t>> scored;
  for (std::size_t number = 0; number < products_.size(); ++number)
    if (const auto score = score_of(number); score > 0) scored.emplace_back(score, number);
  const auto last = scored.begin() + static_cast<std::ptrdiff_t>(std::min(scored.size(), count_max));
  std::partial_sort(scored.begin(), last, scored.end(), [&](const auto& left, const auto& right) {
    return left.first != right.first ? left.first > right.first
                                     : products_[left.second].sku < products_[right.second].sku;
  });
  scored.erase(last, scored.end());
  std::vector<std::size_t> numbers;
  numbers.reserve(scored.size());
  for (const auto& entry : scored) numbers.push_back(entry.second);
  return numbers;
}

}  // namespace bv::recommendations
