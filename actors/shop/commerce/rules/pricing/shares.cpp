#include "actors/shop/commerce/rules/pricing/shares.hpp"

#include <algorithm>
#include <numeric>

namespace bv::commerce {
namespace {

__extension__ using wide = __int128;

}  // namespace

std::int64_t part_of(std::int64_t amount, std::int64_t part, std::int64_t whole) {
  return whole == 0 ? 0 : static_cast<std::int64_t>((wide{amount} * part + whole / 2) / whole);
}

std::vector<std::int64_t> shares_of(std::int64_t amount, std::span<const std::int64_t> weights) {
  std::vector<std::int64_t> shares(weights.size());
  const auto whole = std::accumulate(weights.begin(), weights.end(), wide{0});
  if (whole == 0) return shares;
  std::vector<std::size_t> by_remainder;
  by_remainder.reserve(weights.size());
  auto left = amount;
  for (std::size_t at = 0; at < weights.size(); ++at) {
    left -= shares[at] = static_cast<std::int64_t>(wide{amount} * weights[at] / whole);
    by_remainder.push_back(at);
  }
  if (left == 0) return shares;
  std::ranges::stable_sort(by_remainder, std::greater{}, [&](auto at) { return wide{amount} * weights[at] % whole; });
  for (auto next = by_remainder.begin(); left > 0; --left) ++shares[*next++];
  return shares;
}

}  // namespace bv::commerce
