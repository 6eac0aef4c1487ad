#include "actors/shop/commerce/rules/orders/refund_parts.hpp"

#include <algorithm>
#include <numeric>

#include "actors/shop/commerce/rules/order_refunds.hpp"
#include "actors/shop/commerce/rules/pricing/bills.hpp"
#include "actors/shop/commerce/rules/pricing/shares.hpp"
#include "actors/shop/commerce/rules/pricing/taxes.hpp"

namespace bv::commerce::order {
namespace {

struct position {
  std::string sku;
  std::int64_t total_minor, tax_minor;
  std::int64_t gone_minor = 0, tax_gone_minor = 0;
  std::string percent = {};  ///< of a share of the shipping, if there are several
};

std::vector<position> positions_of(const state& now) {
  const auto whole = bill_of(now);
  std::vector<position> all;
  for (const auto& one : whole.lines) all.push_back({one.sku, one.total_minor, one.tax_minor});
  if (whole.shipping) {
    if (whole.shipping->taxes.empty()) all.push_back({"", whole.shipping->total_minor, whole.shipping->tax_minor});
    for (const auto& share : whole.shipping->taxes)
      all.push_back({"", share.net_minor + share.tax_minor, share.tax_minor, 0, 0, share.percent});
  }
  for (const auto& earlier : now.refunds)
    for (const auto& part : earlier.parts) {
      if (part.reclaimed) continue;
      auto found = std::ranges::find_if(
          all, [&](const position& one) { return one.sku == part.sku && one.percent == part.tax_percent; });
      // During an upgrade, a node of the previous version records the shipping as one part.
      auto& of = *(found != all.end() ? found : std::ranges::find(all, part.sku, &position::sku));
      of.gone_minor += part.minor;
      of.tax_gone_minor += part.tax_minor;
    }
  return all;
}

/// As much of `minor` as the limits take; that is taken from it.
std::vector<std::int64_t> spread(std::int64_t& minor, const std::vector<std::int64_t>& limits) {
  const auto fits = std::min(minor, std::accumulate(limits.begin(), limits.end(), std::int64_t{0}));
  minor -= fits;
  return shares_of(fits, limits);
}

std::int64_t sum_of_parts(const std::vector<refund_part>& parts) {
  std::int64_t sum = 0;
  for (const auto& part : parts) sum += part.minor;
  return sum;
}

void add_reclaimed(std::vector<refund_part>& parts, const refund_part& to, std::int64_t minor, std::int64_t tax_minor) {
  auto found = std::ranges::find_if(
      parts, [&](const refund_part& part) { return part.sku == to.sku && part.tax_percent == to.tax_percent; });
  if (found == parts.end()) found = parts.insert(found, refund_part{to.sku, 0, 0, to.tax_percent, true});
  found->minor += minor;
  found->tax_minor += tax_minor;
}

/// The parts that turn the discounts reclaimed so far into those that stay reclaimed after a refund of `minor`.
/// `lines_left_minor`: what the lines and the shipping can still give back.
std::vector<refund_part> reclaimed_parts(const state& now, const grant* granted, std::int64_t minor,
                                         std::int64_t lines_left_minor) {
  std::vector<refund_part> changes;
  for (const auto& earlier : now.refunds)
    for (const auto& part : earlier.parts)
      if (part.reclaimed) add_reclaimed(changes, part, -part.minor, -part.tax_minor);
  auto stays = changes;
  const auto before = sum_of_parts(changes), room = std::max<std::int64_t>(lines_left_minor + before - minor, 0);
  auto after = std::min(before, room);
  if (granted && granted->amount && !given_up_by(*granted).empty()) {
    auto dearer = surcharge_for(now, less(kept_units(now), given_up_by(*granted))).dearer;
    const auto withheld = std::min({now.withheld_minor + granted->withheld_minor, sum_of_parts(dearer), room});
    // No more can be paid back than the refund contains.
    if (withheld >= 0 && before - withheld <= minor) stays = std::move(dearer), after = withheld;
  }
  std::vector<std::int64_t> weights;
  weights.reserve(stays.size());
  for (const auto& part : stays) weights.push_back(part.minor);
  const auto shares = shares_of(after, weights);
  for (std::size_t at = 0; at < stays.size(); ++at)
    add_reclaimed(changes, stays[at], -shares[at], -tax_of(shares[at], stays[at].tax_percent, true));
  std::erase_if(changes, [](const refund_part& part) { return part.minor == 0; });
  return changes;
}

void add_at_rate(std::vector<tax_sum>& sums, const bill& whole, const std::string& percent, std::int64_t total_minor,
                 std::int64_t tax_minor) {
  auto sum = std::ranges::find(sums, percent, &tax_sum::percent);
  if (sum == sums.end()) {
    const auto named = std::ranges::find(whole.taxes, percent, &tax_sum::percent);
    sum = sums.insert(sum, tax_sum{named == whole.taxes.end() ? "" : named->name, percent, 0, 0});
  }
  sum->net_minor += total_minor - tax_minor;
  sum->tax_minor += tax_minor;
}

}  // namespace

bill bill_of(const state& now) { return now.particulars ? now.particulars->bill : plain_bill(now.lines, now.total); }

std::vector<refund_part> refund_parts(const state& now, std::string_view refund_id, std::int64_t minor) {
  if (minor < 0) return won_back_parts(now, -minor);
  const auto all = positions_of(now);
  const auto* const granted = now.granted && now.granted->refund_id == refund_id ? &*now.granted : nullptr;
  std::vector<std::int64_t> left;
  left.reserve(all.size());
  for (const auto& one : all) left.push_back(std::max<std::int64_t>(one.total_minor - one.gone_minor, 0));
  const auto reclaimed =
      reclaimed_parts(now, granted, minor, std::accumulate(left.begin(), left.end(), std::int64_t{0}));
  minor -= sum_of_parts(reclaimed);

  std::vector<std::int64_t> taken(all.size());
  const auto take = [&](const auto& limit_of) {
    std::vector<std::int64_t> limits(all.size());
    for (std::size_t at = 0; at < all.size(); ++at)
      limits[at] = std::clamp<std::int64_t>(limit_of(all[at].sku, left[at]), 0, left[at]);
    const auto shares = spread(minor, limits);
    for (std::size_t at = 0; at < all.size(); ++at) taken[at] += shares[at], left[at] -= shares[at];
  };
  const auto given_up = granted ? given_up_by(*granted) : unit_list{};
  if (granted)
    take([&](const std::string& sku, std::int64_t rest) -> std::int64_t {
      if (sku.empty()) return granted->shipping ? rest : 0;
      const auto* const named = (given_up.empty() ? granted->reduced : given_up).find(sku);
      return named ? paid_for(now, *named) : 0;
    });
  // Units whose whole price was withheld had no refund of their own, so they are credited now.
  if (granted && now.particulars && now.withheld_minor > 0) {
    const auto kept = less(kept_units(now), given_up);
    take([&](const std::string& sku, std::int64_t rest) {
      return sku.empty() ? 0 : rest - paid_for_kept(now, kept, sku);
    });
  }
  take([](const std::string&, std::int64_t rest) { return rest; });

  std::vector<refund_part> parts;
  for (std::size_t at = 0; at < all.size(); ++at) {
    const auto& of = all[at];
    if (const auto here = taken[at]; here > 0)
      parts.push_back(
          {of.sku, here, part_of(of.tax_minor, of.gone_minor + here, of.total_minor) - of.tax_gone_minor, of.percent});
  }
  parts.insert(parts.end(), reclaimed.begin(), reclaimed.end());
  return parts;
}

const std::string& tax_percent_of(const bill& whole, const refund_part& part) {
  if (part.reclaimed || !part.tax_percent.empty()) return part.tax_percent;
  return part.sku.empty() ? whole.shipping->tax_percent : whole.lines.find(part.sku)->tax_percent;
}

std::vector<tax_sum> sums_by_rate(const bill& whole) {
  std::vector<tax_sum> sums;
  for (const auto& line : whole.lines) add_at_rate(sums, whole, line.tax_percent, line.total_minor, line.tax_minor);
  if (const auto& shipping = whole.shipping; shipping && shipping->total_minor > 0) {
    if (shipping->taxes.empty())
      add_at_rate(sums, whole, shipping->tax_percent, shipping->total_minor, shipping->tax_minor);
    for (const auto& share : shipping->taxes)
      add_at_rate(sums, whole, share.percent, share.net_minor + share.tax_minor, share.tax_minor);
  }
  return sums;
}

std::vector<tax_sum> sums_by_rate(const bill& whole, const std::vector<refund_part>& parts) {
  std::vector<tax_sum> sums;
  for (const auto& part : parts) add_at_rate(sums, whole, tax_percent_of(whole, part), part.minor, part.tax_minor);
  return sums;
}

}  // namespace bv::commerce::order
