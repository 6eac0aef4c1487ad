#include "actors/shop/commerce/rules/orders/replacements.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>
#include <numeric>
#include <optional>
#include <string>
#include <utility>

#include "actors/shop/commerce/rules/address.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"

namespace bv::commerce::order {
namespace {

unit_list multiplied(unit_list set, std::uint32_t count) {
  for (auto& item : set) item.quantity *= count;
  return count == 0 ? unit_list{} : set;
}

/// As many equal sets as the quantities allow.
swap smallest_sets(unit_list ordered, unit_list replacements) {
  std::uint32_t count = 0;
  for (const auto* list : {&ordered, &replacements})
    for (const auto& item : *list) count = std::gcd(count, item.quantity);
  count = std::max(count, 1U);
  for (auto* list : {&ordered, &replacements})
    for (auto& item : *list) item.quantity /= count;
  return {std::move(ordered), std::move(replacements), count};
}

/// The swaps of the exchanges in that status, less the sets that came back.
std::vector<returned_swap> open_swaps(const state& now, return_status reached) {
  std::vector<returned_swap> open;
  for (const auto& request : now.returns) {
    if (request.status != reached) continue;
    // Exchanges from before feature level 7 have no swaps.
    auto swaps =
        request.swaps.empty() ? std::vector{smallest_sets(request.lines, request.exchange_for)} : request.swaps;
    for (const auto& back : now.returned_replacements)
      if (back.return_id == request.id) swaps.at(back.index).count -= back.sets.count;
    for (std::uint32_t index = 0; index < swaps.size(); ++index)
      if (swaps[index].count > 0) open.push_back({request.id, index, std::move(swaps[index])});
  }
  return open;
}

std::string describe_units(const unit_list& set) {
  std::string text;
  for (const auto& item : set) text += (text.empty() ? "" : ", ") + std::to_string(item.quantity) + " " + item.sku;
  return text;
}

std::optional<std::pair<std::int64_t, std::string>> price_and_tax_class(const state& now, const std::string& sku,
                                                                        const runtime::context& ctx) {
  const auto row = find_stock(ctx, sku);
  const auto price = row ? price_in(*row, now.total.currency) : std::nullopt;
  if (!price) return std::nullopt;
  return std::pair(price->minor, as_code(row->tax_class));
}

}  // namespace

std::vector<returned_swap> all_held_swaps(const state& now) { return open_swaps(now, return_status::exchanged); }

unit_list ordered_units(unit_list own, const std::vector<returned_swap>& replacements) {
  for (const auto& back : replacements) add(own, multiplied(back.sets.ordered, back.sets.count));
  return own;
}

unit_list physical_units(unit_list own, const std::vector<returned_swap>& replacements) {
  for (const auto& back : replacements) add(own, multiplied(back.sets.replacements, back.sets.count));
  return own;
}

unit_list replaced_units(const state& now) {
  return ordered_units(ordered_units({}, open_swaps(now, return_status::to_send)), all_held_swaps(now));
}

unit_list held_replacements(const state& now) { return physical_units({}, all_held_swaps(now)); }

bool has_issued_replacements(const comeback& request) {
  // A received return has swaps only if its replacements were withdrawn.
  return request.status == return_status::exchanged ||
         (request.status == return_status::received && !request.swaps.empty());
}

unit_list issued_replacements(const state& now) {
  unit_list issued;
  for (const auto& request : now.returns)
    if (has_issued_replacements(request)) add(issued, request.exchange_for);
  return issued;
}

result<named_units> split_units(const state& now, const unit_list& own, const unit_list& wanted,
                                const runtime::context& ctx) {
  BV_TRY(require_units(physical_units(own, all_held_swaps(now)), wanted));
  named_units found{within(own, wanted), {}};
  auto missing = less(wanted, own);
  if (missing.empty()) return found;
  BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  std::string set_hint;
  for (auto open : all_held_swaps(now)) {
    const auto& set = open.sets.replacements;
    const auto available = std::exchange(open.sets.count, 0);
    for (; open.sets.count < available && less(set, missing).empty(); ++open.sets.count) missing = less(missing, set);
    if (open.sets.count < available && !within(set, missing).empty()) set_hint = describe_units(set);
    if (open.sets.count > 0) found.replacements.push_back(std::move(open));
  }
  if (missing.empty()) return found;
  return rejected("units_unknown",
                  set_hint + " replaced other goods as a set; return the whole set, or refund an amount",
                  missing.front().sku);
}

std::vector<swap> pair_up(const state& now, unit_list ordered, unit_list replacements, const runtime::context& ctx) {
  const auto whole = smallest_sets(ordered, replacements);
  std::vector<swap> swaps;
  for (const auto& old_item : unit_list(ordered)) {
    const auto old_terms = price_and_tax_class(now, old_item.sku, ctx);
    for (const auto& new_item : unit_list(replacements)) {
      const auto* const left = ordered.find(old_item.sku);
      if (!left || !old_terms || old_terms != price_and_tax_class(now, new_item.sku, ctx)) continue;
      const auto count = std::min(left->quantity, new_item.quantity);
      swaps.push_back({{{old_item.sku, 1}}, {{new_item.sku, 1}}, count});
      ordered = less(ordered, {{old_item.sku, count}});
      replacements = less(replacements, {{new_item.sku, count}});
    }
  }
  if (ordered.empty() != replacements.empty()) return {whole};  // a price has changed since the request
  if (!ordered.empty()) swaps.push_back(smallest_sets(std::move(ordered), std::move(replacements)));
  return swaps;
}

}  // namespace bv::commerce::order
