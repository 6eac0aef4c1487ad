// The replacements that exchanges have sent. No money moves in an exchange and the invoice stays as it is, so a
// replacement stands for the ordered units that it replaced: it has their price, their tax rate and their place in
// promotions.
#pragma once

#include <bitvelocity/aggregate.hpp>
#include <string_view>
#include <vector>

#include "actors/shop/commerce/rules/order_refunds.hpp"

namespace bv::commerce::order {

/// The ordered units whose replacements the customer has or will get.
unit_list replaced_units(const state& now);
/// Whether the replacements were taken from stock, and have shipped or were withdrawn since.
bool has_issued_replacements(const comeback& request);
unit_list issued_replacements(const state& now);
/// The replacements that have shipped and that the customer has not given up.
unit_list held_replacements(const state& now);

/// Units as a customer names them, split into ordered ones and replacements.
struct named_units {
  unit_list own;
  std::vector<returned_swap> replacements;
};
/// Takes the units from `own` first, then from the held replacements. Errors: `units_unknown`, `cluster_upgrading`.
result<named_units> split_units(const state& now, const unit_list& own, const unit_list& wanted,
                                const runtime::context& ctx);
/// All held replacements.
std::vector<returned_swap> all_held_swaps(const state& now);

/// The units of the order's lines that these stand for.
unit_list ordered_units(unit_list own, const std::vector<returned_swap>& replacements);
/// The units as the customer holds them.
unit_list physical_units(unit_list own, const std::vector<returned_swap>& replacements);

/// Pairs ordered units with replacements of the same catalogue price and tax class. The rest forms one swap.
std::vector<swap> pair_up(const state& now, unit_list ordered, unit_list replacements, const runtime::context& ctx);

}  // namespace bv::commerce::order
