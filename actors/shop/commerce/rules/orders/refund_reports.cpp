// What an order learns about a refund after it has recorded it.

#include <algorithm>

#include "actors/shared/processor/charge_back.hpp"
#include "actors/shop/commerce/rules/orders/decisions.hpp"
#include "actors/shop/commerce/rules/orders/refund_parts.hpp"
#include "actors/shop/commerce/rules/pricing/shares.hpp"

namespace bv::commerce::order {
namespace {

bool same_bill_position(refund_part left, const refund_part& right) {
  left.minor = right.minor;
  left.tax_minor = right.tax_minor;
  return left == right;
}

}  // namespace

std::vector<refund_part> won_back_parts(const state& now, std::int64_t won_minor) {
  std::vector<refund_part> parts;
  for (const auto& earlier : now.refunds) {
    if (!common::is_charge_back(earlier.id)) continue;
    for (const auto& part : earlier.parts) {
      const auto sum =
          std::ranges::find_if(parts, [&](const refund_part& other) { return same_bill_position(other, part); });
      if (sum == parts.end()) {
        parts.push_back(part);
        continue;
      }
      sum->minor += part.minor;
      sum->tax_minor += part.tax_minor;
    }
  }
  // A reclaimed discount is a negative part. It returns only when the whole chargeback does.
  std::int64_t charged_back_minor = 0;
  for (const auto& part : parts) charged_back_minor += part.minor;
  if (charged_back_minor == won_minor) {
    std::erase_if(parts, [](const refund_part& part) { return part.minor == 0; });
    for (auto& part : parts) {
      part.minor = -part.minor;
      part.tax_minor = -part.tax_minor;
    }
    return parts;
  }
  std::erase_if(parts, [](const refund_part& part) { return part.minor <= 0; });
  std::vector<std::int64_t> booked(parts.size());
  std::ranges::transform(parts, booked.begin(), &refund_part::minor);
  const auto shares = shares_of(won_minor, booked);
  for (std::size_t i = 0; i < parts.size(); ++i) {
    parts[i].tax_minor = -part_of(std::max<std::int64_t>(parts[i].tax_minor, 0), shares[i], booked[i]);
    parts[i].minor = -shares[i];
  }
  std::erase_if(parts, [](const refund_part& part) { return part.minor == 0; });
  return parts;
}

bool resumes_after_win(const state& now) {
  return now.status == status::refunded && !(now.parcels.empty() && rest_of(now, now.restocked).empty());
}

decision record_won_dispute(const state& now, const record_refund& won, const runtime::context& ctx) {
  const auto won_minor = -won.amount.minor;
  std::vector<event> events{
      refund_recorded{won.refund_id, won.amount, won.reason, ctx.now, won.left, won_back_parts(now, won_minor), false}};
  if (resumes_after_win(now)) {
    // The lost dispute restocked what had not shipped yet. Staff decide what is due for it.
    if (!less(now.restocked, now.returned).empty()) events.emplace_back(refund_requested{won.reason, {}, ctx.now});
  } else if (now.status == status::refunded || now.status == status::cancelled) {
    // The customer has none of the goods, so the money is theirs.
    grant repayment;
    repayment.refund_id = fresh_id(refund_prefix, ctx);
    repayment.amount = money{won_minor, won.amount.currency};
    events.emplace_back(refund_accepted{std::move(repayment), won.reason, {}, ctx.now});
  }
  return events;
}

decision on(const state& now, const announce_refund& paid_out, const runtime::context& ctx) {
  const bool known = now.refunds.find(paid_out.refund_id) || paid_out.refund_id == refund_of_late_transfer;
  if (!now.particulars || !known) return std::vector<event>{};
  const auto& parties = now.particulars->parties;
  if (parties.email.empty() && parties.language.empty()) return std::vector<event>{};
  return std::vector<event>{customer_due{topic::refunded, paid_out.refund_id, ctx.now}};
}

}  // namespace bv::commerce::order
