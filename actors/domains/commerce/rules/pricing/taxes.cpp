#include "actors/domains/commerce/rules/pricing/taxes.hpp"

#include <algorithm>
#include <tuple>

#include "actors/domains/commerce/rules/pricing/shares.hpp"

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
struct at_one_rate {
  const shop::tax_rate* rate;
  std::vector<taxed> positions{};
};

tax_sum levy(const at_one_rate& group, const shop::terms& terms) {
  const auto& percent = group.rate->percent;
  std::vector<std::int64_t> amounts, taxes;
  std::int64_t all = 0;
  for (const auto& one : group.positions) {
    all += amounts.emplace_back(*one.total_minor);
    taxes.push_back(tax_of(*one.total_minor, percent, terms.tax_included));
  }
  if (terms.rounding == rounding::total) taxes = shares_of(tax_of(all, percent, terms.tax_included), amounts);
  tax_sum sum{group.rate->name, percent, 0, 0};
  for (std::size_t at = 0; at < taxes.size(); ++at) {
    const auto& [tax, total] = group.positions[at];
    *tax = taxes[at];
    if (!terms.tax_included) *total += *tax;
    sum.tax_minor += *tax;
    sum.net_minor += *total - *tax;
  }
  return sum;
}

}  // namespace

std::int64_t tax_of(std::int64_t minor, std::string_view percent, bool included) {
  const auto ppm = ppm_of(percent);
  return part_of(minor, ppm, included ? whole_ppm + ppm : whole_ppm);
}

const shop::tax_rate* tax_rate_for(const shop::terms& terms, const destination& to, std::string_view tax_class) {
  // The place before the class: an island without VAT has none on books either.
  const auto says = [](const shop::tax_rate& of) {
    return std::tuple(of.postal_prefix.size(), !of.region.empty(), !of.tax_class.empty());
  };
  const shop::tax_rate* best = nullptr;
  for (const auto& one : terms.tax_rates) {
    const bool fits = one.country == to.country && (one.region.empty() || one.region == to.region) &&
                      to.postal_code.starts_with(one.postal_prefix) &&
                      (one.tax_class.empty() || one.tax_class == tax_class);
    if (fits && (!best || says(one) > says(*best))) best = &one;
  }
  return best;
}

void add_taxes(bill& to_pay, std::span<const goods> bought, std::string_view shipping_class, const shop::terms& terms,
               const destination& to) {
  to_pay.tax_included = terms.tax_included;
  to_pay.rounding = terms.rounding;
  std::vector<at_one_rate> groups;
  const auto enter = [&](auto& position, std::string_view tax_class) {
    const auto* const rate = tax_rate_for(terms, to, tax_class);
    if (!rate) return;
    position.tax_percent = rate->percent;
    auto group = std::ranges::find_if(
        groups, [&](const auto& one) { return one.rate->percent == rate->percent && one.rate->name == rate->name; });
    if (group == groups.end()) group = groups.insert(group, {rate});
    group->positions.push_back({&position.tax_minor, &position.total_minor});
  };
  for (const auto& one : bought) enter(*to_pay.lines.find(one.sku), one.tax_class);
  if (to_pay.shipping) enter(*to_pay.shipping, shipping_class);
  for (const auto& group : groups) to_pay.taxes.push_back(levy(group, terms));
}

}  // namespace bv::commerce
