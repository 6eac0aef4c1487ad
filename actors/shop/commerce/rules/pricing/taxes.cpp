#include "actors/shop/commerce/rules/pricing/taxes.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>
#include <tuple>

#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/rules/pricing/regions.hpp"
#include "actors/shop/commerce/rules/pricing/shares.hpp"

namespace bv::commerce {
namespace {

constexpr std::int64_t whole_ppm = 1'000'000;

std::int64_t ppm_of(std::string_view percent) {
  const auto point = std::min(percent.find('.'), percent.size());
  std::int64_t ppm = 0;
  for (std::size_t at = 0; at <= point + 4; ++at)
    if (at != point) ppm = ppm * 10 + (at < percent.size() ? percent[at] - '0' : 0);
  return ppm;
}

/// Of a line, or of the shipping.
struct taxed {
  std::int64_t *tax_minor, *total_minor;
};
/// Without a percentage, no rate applies.
struct named_rate {
  std::string name, percent;
  friend bool operator==(const named_rate&, const named_rate&) = default;
};
struct at_one_rate {
  named_rate rate;
  std::vector<taxed> positions{};
};

tax_sum levy(const at_one_rate& group, const bill& terms) {
  const auto& percent = group.rate.percent;
  std::vector<std::int64_t> amounts, taxes;
  amounts.reserve(group.positions.size());
  taxes.reserve(group.positions.size());
  std::int64_t all = 0;
  for (const auto& one : group.positions) {
    all += amounts.emplace_back(*one.total_minor);
    taxes.push_back(tax_of(*one.total_minor, percent, terms.tax_included));
  }
  if (terms.rounding == rounding::total) taxes = shares_of(tax_of(all, percent, terms.tax_included), amounts);
  tax_sum sum{group.rate.name, percent, 0, 0};
  for (std::size_t at = 0; at < taxes.size(); ++at) {
    const auto& [tax, total] = group.positions[at];
    *tax = taxes[at];
    if (!terms.tax_included) *total += *tax;
    sum.tax_minor += *tax;
    sum.net_minor += *total - *tax;
  }
  return sum;
}

struct shipping_share {
  named_rate rate;
  std::int64_t total_minor = 0, tax_minor = 0;
};

/// Splits the shipping in the ratio of the goods' value at each rate. There is at least one share.
std::vector<shipping_share> shares_by_goods(const bill& to_pay, std::span<const goods> bought,
                                            std::span<const named_rate> line_rates) {
  const bool all_free = std::ranges::all_of(to_pay.lines, [](const bill_line& line) { return line.total_minor == 0; });
  std::vector<shipping_share> shares;
  std::vector<std::int64_t> weights;
  for (std::size_t at = 0; at < bought.size(); ++at) {
    const auto same_percent = [&](const shipping_share& share) { return share.rate.percent == line_rates[at].percent; };
    const auto index = static_cast<std::size_t>(std::ranges::find_if(shares, same_percent) - shares.begin());
    if (index == shares.size()) shares.push_back({line_rates[at]}), weights.push_back(0);
    weights[index] += all_free ? bought[at].worth_minor() : to_pay.lines.find(bought[at].sku)->total_minor;
  }
  if (to_pay.shipping->total_minor == 0)
    return {*(shares.begin() + (std::ranges::max_element(weights) - weights.begin()))};
  const auto amounts = shares_of(to_pay.shipping->total_minor, weights);
  for (std::size_t at = 0; at < shares.size(); ++at) shares[at].total_minor = amounts[at];
  std::erase_if(shares, [](const shipping_share& share) { return share.total_minor == 0; });
  return shares;
}

void levy_all(bill& to_pay, std::span<const goods> bought, std::span<const named_rate> line_rates,
              const named_rate& shipping_rate) {
  std::vector<shipping_share> shares;
  if (to_pay.shipping && to_pay.shipping->tax_follows_goods)
    shares = shares_by_goods(to_pay, bought, line_rates);
  else if (to_pay.shipping)
    shares.push_back({shipping_rate, to_pay.shipping->total_minor});
  std::vector<at_one_rate> groups;
  const auto enter = [&](auto& position, const named_rate& rate) {
    if (rate.percent.empty()) return;
    auto group = std::ranges::find(groups, rate, &at_one_rate::rate);
    if (group == groups.end()) group = groups.insert(group, at_one_rate{rate});
    group->positions.reserve(bought.size() + shares.size());
    group->positions.push_back({&position.tax_minor, &position.total_minor});
  };
  for (std::size_t at = 0; at < bought.size(); ++at) {
    auto& line = *to_pay.lines.find(bought[at].sku);
    line.tax_percent = line_rates[at].percent;
    enter(line, line_rates[at]);
  }
  for (auto& share : shares) enter(share, share.rate);
  for (const auto& group : groups) to_pay.taxes.push_back(levy(group, to_pay));
  if (!to_pay.shipping) return;
  auto& shipping = *to_pay.shipping;
  shipping.total_minor = 0;
  for (const auto& [rate, total_minor, tax_minor] : shares) {
    shipping.total_minor += total_minor;
    shipping.tax_minor += tax_minor;
    if (shares.size() == 1)
      shipping.tax_percent = rate.percent;
    else
      shipping.taxes.push_back({rate.name, rate.percent, total_minor - tax_minor, tax_minor});
  }
}

struct local_rate {
  const shop::tax_rate* rate;
  int region_rank;  ///< 0: the whole country; 1: a region that contains the destination's; 2: the destination's own
};

std::vector<local_rate> rates_at(const shop::terms& terms, const destination& to) {
  std::vector<local_rate> found;
  for (const auto& rate : terms.tax_rates) {
    if (rate.country != to.country || !is_in_postal_zone(to, rate.postal_prefix)) continue;
    // Settings that an earlier version stored have the region as it was typed.
    const auto region = region_code(rate.country, rate.region);
    if (region.empty())
      found.push_back({&rate, 0});
    else if (region == to.region)
      found.push_back({&rate, 2});
    else if (is_part_of(to.country, to.region, region))
      found.push_back({&rate, 1});
  }
  return found;
}

const shop::tax_rate* find_rate(std::span<const local_rate> rates, std::string_view tax_class) {
  // The place before the class: an island without VAT has none on books either.
  const auto specificity = [&](const local_rate& local) {
    return std::tuple(local.rate->postal_prefix.size(), local.region_rank, !local.rate->tax_class.empty(),
                      local.rate->tax_class == tax_class);
  };
  const auto wanted = as_code(tax_class);
  const bool takes_standard_rate = !is_tax_free(tax_class);
  const local_rate* best = nullptr;
  for (const auto& local : rates) {
    const auto& rate_class = local.rate->tax_class;
    const bool applies = rate_class.empty() ? takes_standard_rate : as_code(rate_class) == wanted;
    if (applies && (!best || specificity(local) > specificity(*best))) best = &local;
  }
  return best ? best->rate : nullptr;
}

named_rate rate_of_class(std::span<const local_rate> rates, std::string_view tax_class) {
  const auto* const found = find_rate(rates, tax_class);
  return found ? named_rate{found->name, found->percent} : named_rate{};
}

}  // namespace

std::int64_t tax_of(std::int64_t minor, std::string_view percent, bool included) {
  const auto ppm = ppm_of(percent);
  return part_of(minor, ppm, included ? whole_ppm + ppm : whole_ppm);
}

bool is_same_percent(std::string_view left, std::string_view right) { return ppm_of(left) == ppm_of(right); }

bool is_tax_free(std::string_view tax_class) {
  return tax_class.size() == tax_free_class.size() && as_code(tax_class) == as_code(tax_free_class);
}

const shop::tax_rate* tax_rate_at(const shop::terms& terms, const destination& to, std::string_view tax_class) {
  return find_rate(rates_at(terms, to), tax_class);
}

result<void> require_tax_region(const shop::terms& terms, const destination& to, const std::string& where) {
  const bool known = find_region(to.country, to.region) != nullptr;
  std::string fault;
  for (const auto& rate : terms.tax_rates) {
    if (rate.country != to.country || rate.region.empty() || !is_in_postal_zone(to, rate.postal_prefix)) continue;
    const auto* const region = find_region(rate.country, rate.region);
    if (!region && rate.region == to.region) return {};  // a spelling that an earlier version stored
    if (region && !known) fault = to.region.empty() ? "the address has none" : "'" + to.region + "' is unknown";
    if (region && is_part_of(to.country, region->code, to.region)) fault = "it differs within " + to.region;
  }
  if (fault.empty()) return {};
  return common::malformed(
      "address_invalid",
      "the tax in " + to.country + " depends on the region, and " + fault + "; " + region_hint(to.country),
      where + ".region");
}

void add_taxes(bill& to_pay, std::span<const goods> bought, std::string_view shipping_class, const shop::terms& terms,
               const destination& to) {
  to_pay.tax_included = terms.tax_included;
  to_pay.rounding = terms.rounding;
  if (to_pay.shipping) to_pay.shipping->tax_follows_goods = terms.shipping_tax_follows_goods;
  const auto is_regional = [&](const shop::tax_rate& rate) {
    return rate.country == to.country && !rate.region.empty();
  };
  if (std::ranges::any_of(terms.tax_rates, is_regional)) to_pay.tax_region = to.region;
  const auto rates = rates_at(terms, to);
  std::vector<named_rate> line_rates;
  line_rates.reserve(bought.size());
  for (const auto& item : bought) line_rates.push_back(rate_of_class(rates, item.tax_class));
  levy_all(to_pay, bought, line_rates, rate_of_class(rates, shipping_class));
}

void add_taxes_as_in(bill& to_pay, std::span<const goods> bought, const bill& earlier) {
  to_pay.tax_included = earlier.tax_included;
  to_pay.rounding = earlier.rounding;
  if (to_pay.shipping) to_pay.shipping->tax_follows_goods = earlier.shipping->tax_follows_goods;
  std::vector<named_rate> line_rates;
  for (const auto& item : bought) line_rates.push_back({"", earlier.lines.find(item.sku)->tax_percent});
  levy_all(to_pay, bought, line_rates, {"", earlier.shipping ? earlier.shipping->tax_percent : ""});
}

}  // namespace bv::commerce
