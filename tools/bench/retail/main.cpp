// retail FOLDER: evaluates the recommendations on the UCI Online Retail data (docs/apps/recommendations.md).
//
// The oldest 80 % of the orders pass through the node's read model as events. The index is then frozen, and predicts the
// later orders. The hit rate is the chance that a held-out product of such an order is among the first ten.

#include <fmt/format.h>

#include <algorithm>
#include <bitvelocity/memory_view.hpp>
#include <cstdlib>
#include <map>
#include <span>
#include <stdexcept>

#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/shop/recommendations/views/order_log.hpp"
#include "tools/bench/retail/invoices.hpp"

namespace bv::bench::retail {
namespace {

using sku_list = std::vector<std::string>;

constexpr std::size_t list_size = 10, training_percent = 80;
/// The second baseline counts only this last part of the training orders, because the sales are seasonal.
constexpr std::size_t recent_percent = 10;

bool contains(const sku_list& skus, const std::string& sku) { return std::ranges::find(skus, sku) != skus.end(); }

/// The baseline does not use the recommender's code.
sku_list by_popularity(std::span<const invoice> orders) {
  std::map<std::string, int> sales;
  for (const auto& order : orders)
    for (const auto& sku : order.skus) ++sales[sku];
  sku_list skus;
  skus.reserve(sales.size());
  for (const auto& entry : sales) skus.push_back(entry.first);
  std::ranges::stable_sort(skus, std::greater{}, [&](const std::string& sku) { return sales.at(sku); });
  return skus;
}

/// The share of the held-out products that are among the first ten of the ranking, without the excluded ones.
double hit_rate(const sku_list& ranking, const sku_list& excluded, const sku_list& held_out) {
  std::size_t listed = 0;
  double hits = 0;
  for (const auto& sku : ranking) {
    if (contains(excluded, sku)) continue;
    if (contains(held_out, sku)) ++hits;
    if (++listed == list_size) break;
  }
  return hits / static_cast<double>(held_out.size());
}

result<void> train(std::span<const invoice> orders, recommendations::followed_log& followed) {
  memory_view model(domain_view{recommendations::make_order_log(), {}});
  for (const auto& order : orders) {
    commerce::order::placed event{};
    event.customer = order.customer;
    for (const auto& sku : order.skus) event.lines.put(commerce::line{.sku = sku});
    BV_TRY(model.apply<commerce::order::contract>(order.number, event));
    BV_TRY(model.apply<commerce::order::contract>(order.number, commerce::order::paid{}));
  }
  return followed.catch_up(model.contents());
}

struct task {
  const char* name;
  double orders = 0, recommended = 0, popular = 0, recently_popular = 0;
};

void evaluate(const recommendations::basket_index& index, std::span<const invoice> training,
              std::span<const invoice> test) {
  const auto popular = by_popularity(training);
  const auto recently_popular = by_popularity(training.last(training.size() * recent_percent / 100));
  std::map<std::string, sku_list> bought;
  for (const auto& order : training)
    for (const auto& sku : order.skus) bought[order.customer].push_back(sku);

  const auto score = [&](task& sums, const recommendations::interests& visitor, const sku_list& excluded,
                         const sku_list& held_out) {
    if (held_out.empty()) return;
    sku_list ranking;
    for (const auto& entry : index.recommend(visitor)) ranking.push_back(entry.sku);
    ++sums.orders;
    sums.recommended += hit_rate(ranking, {}, held_out);
    sums.popular += hit_rate(popular, excluded, held_out);
    sums.recently_popular += hit_rate(recently_popular, excluded, held_out);
  };
  task cart{"cart"}, page{"product page"}, personal{"for you"}, novel{"for you, new products"};
  for (const auto& order : test) {
    const sku_list picked{order.skus[std::strtoul(order.number.c_str(), nullptr, 10) % order.skus.size()]};
    const auto& earlier = bought[order.customer];
    auto rest = order.skus, unbought = order.skus;
    std::erase(rest, picked[0]);
    std::erase_if(unbought, [&](const std::string& sku) { return contains(earlier, sku); });
    if (!rest.empty()) score(cart, {.skus = rest}, rest, picked);
    score(page, {.skus = picked}, picked, rest);
    score(personal, {.customers = {order.customer}}, {}, order.skus);
    score(novel, {.customers = {order.customer}}, earlier, unbought);
  }
  fmt::print("{:<22}  orders  recommended  most popular  ratio  recently popular\n", "hit rate at 10");
  for (const auto& sums : {cart, page, personal, novel})
    fmt::print("{:<22}  {:6.0f}  {:11.4f}  {:12.4f}  {:5.2f}  {:16.4f}\n", sums.name, sums.orders,
               sums.recommended / sums.orders, sums.popular / sums.orders, sums.recommended / sums.popular,
               sums.recently_popular / sums.orders);
}

result<void> run(const std::filesystem::path& folder) {
  BV_ASSIGN(const auto invoices, read_invoices(folder));
  if (invoices.size() < 2) return failure(error_kind::invalid, "file_unreadable", "expected sales", folder.string());
  const std::span<const invoice> all(invoices);
  const auto training = all.first(all.size() * training_percent / 100), test = all.subspan(training.size());
  fmt::print("{} training orders, {} test orders from {}\n", training.size(), test.size(), test.front().time);
  recommendations::followed_log followed;
  BV_TRY(train(training, followed));
  evaluate(followed.index(), training, test);
  return {};
}

}  // namespace
}  // namespace bv::bench::retail

int main(int argc, char** argv) try {
  if (argc != 2) throw std::runtime_error("usage: retail FOLDER");
  if (const auto done = bv::bench::retail::run(argv[1]); !done) throw std::runtime_error(bv::describe(done.error()));
  return 0;
} catch (const std::exception& fault) {
  fmt::print(stderr, "{}\n", fault.what());
  return 2;
}
