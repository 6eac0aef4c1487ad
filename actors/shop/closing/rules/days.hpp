// The boundaries of the merchant's days, and the arithmetic of their summaries.
#pragma once

#include <string>

#include "actors/shop/closing/contracts/bv_day_end.hpp"

namespace bv::closing::bv_day_end {

void evolve(state& current, const event& evt);

/// The day to close next. It begins where the last one ended, unless the job was enabled again on a later day, and ends
/// at midnight in `zone`. A new zone therefore makes one day longer or shorter, and can skip a date, but no moment.
period next_period(const state& current, const std::string& zone);

/// Adds the amounts to the comparison of the same currency, book and flow. The comparisons are sorted by these.
void add_comparison(summary& total, const comparison& amounts);
void add_unmatched_order(summary& total, const std::string& order_id);
void add_page(summary& total, const summary& page);

bool books_agree(const summary& total);

}  // namespace bv::closing::bv_day_end
