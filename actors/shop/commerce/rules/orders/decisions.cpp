#include "actors/shop/commerce/rules/orders/decisions.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/basics.hpp>

#include "actors/shared/processor/charge_back.hpp"
#include "actors/shop/commerce/rules/orders/refund_parts.hpp"
#include "actors/shop/commerce/rules/orders/replacements.hpp"

namespace bv::commerce::order {
namespace {

using news = std::optional<std::pair<topic, std::string>>;

news news_in(const event& happened, const state& before) {
  return std::visit(overloaded{[](const paid&) -> news {
                                 return {{topic::paid, ""}};
                               },
                               [](const parcel_sent& fact) -> news {
                                 return {{topic::shipped, fact.parcel.id}};
                               },
                               [](const delivered&) -> news {
                                 return {{topic::delivered, ""}};
                               },
                               [](const cancelled&) -> news {
                                 return {{topic::cancelled, ""}};
                               },
                               [](const refund_recorded& fact) -> news {
                                 if (fact.unpaid || common::is_charge_back(fact.refund_id)) return {};
                                 return {{topic::refunded, fact.refund_id}};
                               },
                               [](const return_asked& fact) -> news {
                                 return {{topic::return_asked, fact.asked.id}};
                               },
                               [](const exchange_begun& fact) -> news {
                                 return {{topic::return_received, fact.changed.id}};
                               },
                               [&](const return_changed& fact) -> news {
                                 if (before.returns.find(fact.changed.id)->status != return_status::asked) return {};
                                 const bool declined = fact.changed.status == return_status::declined;
                                 return {{declined ? topic::return_declined : topic::return_received, fact.changed.id}};
                               },
                               [](const auto&) { return news{}; }},
                    happened);
}

/// A deduction that takes the whole refund still moves revenue and tax from the goods given up to the kept ones. It is
/// recorded as a refund of 0, which gets a credit note and a notification like any other.
std::optional<refund_recorded> refund_of_zero(state now, const grant& granted, const std::string& reason,
                                              timestamp at) {
  constexpr std::size_t recorded_refunds_max = 100;  // leaves room for all refunds of the payment
  if (granted.withheld_minor <= 0 || !now.particulars || now.refunds.size() >= recorded_refunds_max) return {};
  now.granted = granted;
  auto parts = refund_parts(now, granted.refund_id, 0);
  if (parts.empty()) return {};
  const money left{now.total.minor - (now.refunded ? now.refunded->minor : 0), now.total.currency};
  return refund_recorded{granted.refund_id, {0, now.total.currency}, reason, at, left, std::move(parts), false};
}

/// The refund has paid for the goods that came back, so their replacements do not ship. Returns those.
unit_list withdraw_unsent_replacements(unfolding& next, timestamp at) {
  unit_list withdrawn;
  for (auto request : decltype(next.now.returns)(next.now.returns)) {
    if (request.status != return_status::to_send) continue;
    add(withdrawn, request.exchange_for);
    request.status = return_status::received;
    if (request.swaps.empty()) request.swaps.push_back({request.lines, request.exchange_for, 1});
    next.happened(return_changed{std::move(request), at});
  }
  return withdrawn;
}

}  // namespace

std::string fresh_id(std::string_view what, const runtime::context& about) {
  return std::string(what) + std::to_string(about.version);
}

result<void> require_placed(const state& now) {
  if (now.status != status::unplaced) return {};
  return runtime::for_now(unknown("order_unknown", "there is no such order"));
}

result<void> reach(const state& now, status to, std::initializer_list<status> from) {
  BV_TRY(require_placed(now));
  if (std::ranges::find(from, now.status) != from.end()) return {};
  auto refusal = rejected("order_transition", "an order that is " + std::string(to_string(now.status)) +
                                                  " can't become " + std::string(to_string(to)));
  const bool on_its_way = now.status < status::cancelled && now.status < std::ranges::max(from);
  return on_its_way ? runtime::for_now(std::move(refusal)) : refusal;
}

result<void> require_no_request(const state& now) {
  if (now.request == request::none) return {};
  return runtime::for_now(
      rejected("order_request_pending", "a " + std::string(to_string(now.request)) + " of this order is in progress"));
}

result<void> require_merchant(const state& now, bytes_view principal) {
  if (principal.empty() || principal != now.customer) return {};
  return forbidden("order_yours", "customers cannot decide on refunds or returns of their own orders");
}

result<void> require_customer(const state& now, bytes_view principal) {
  if (principal.empty() || principal == now.customer) return {};  // empty: the system itself
  return forbidden("order_not_yours", "only the order's customer may request this");
}

result<void> require_no_dispute(const state& now) {
  if (now.disputes.empty()) return {};
  return runtime::for_now(rejected("order_disputed", "the order's payment is disputed: " + now.disputes.front()));
}

decision settle(unfolding next, unit_list back, const std::string& reason, const runtime::context& about) {
  const auto& now = next.now;
  const bool bought = now.status == status::paid || now.status == status::shipped || now.status == status::delivered;
  const bool ends =
      bought && is_fully_refunded(now) && now.request != request::cancellation && !mutated("refund-unheard");
  if (ends) {
    if (is_unsent(now) || mutated("sent-goods-restocked")) back = rest_of(now, now.restocked);
    add(back, now.to_send);
    next.happened(refunded{now.refunded.value_or(now.total), reason, about.now, is_unsent(now)});
  }
  if (now.status == status::refunded) add(back, withdraw_unsent_replacements(next, about.now));
  if (!back.empty()) next.happened(goods_returned{fresh_id("return-", about), std::move(back), about.now});
  if (now.status == status::paid && !now.parcels.empty() && now.to_send.empty())
    next.happened(shipped{now.parcels.back().tracking_code, about.now});
  return std::move(next.events);
}

unit_list back_with(const state& now, const grant& granted) {
  if (granted.unsent || is_unsent(now)) return within(rest_of(now, now.restocked), granted.lines);
  if (!granted.restock) return {};
  return within(less(not_restocked(now), now.to_send), physical_units(granted.lines, granted.replacements));
}

decision give(unfolding next, grant granted, const std::string& reason, const runtime::context& about) {
  granted.shortfall_minor = shortfall_after(next.now, granted);
  if (granted.amount.value_or(next.now.total).minor > 0) {
    next.happened(refund_accepted{std::move(granted), reason, std::string(about.principal), about.now});
    return std::move(next.events);
  }
  auto back = back_with(next.now, granted);
  auto deducted = refund_of_zero(next.now, granted, reason, about.now);
  next.happened(settled_without_money{std::move(granted), about.now});
  if (deducted) next.happened(std::move(*deducted));
  return settle(std::move(next), std::move(back), reason, about);
}

void add_paperwork(const state& before, std::vector<event>& events, timestamp now) {
  if (!before.particulars) return;
  const auto& who = before.particulars->parties;
  std::vector<event> papers;
  bool in_parcels = !before.parcels.empty();
  for (const auto& one : events) {
    if (who.seller && std::holds_alternative<paid>(one)) {
      papers.push_back(invoice_due{"", now});
      for (const auto& earlier : before.refunds) papers.push_back(invoice_due{earlier.id, now});
    }
    if (const auto* made = std::get_if<refund_recorded>(&one); made && before.invoiced)
      papers.push_back(invoice_due{made->refund_id, now});
    in_parcels = in_parcels || std::holds_alternative<parcel_sent>(one);
    const auto told =
        std::holds_alternative<shipped>(one) && !in_parcels ? news{{topic::shipped, ""}} : news_in(one, before);
    if (told && !(who.email.empty() && who.language.empty()))
      papers.push_back(customer_due{told->first, told->second, now});
  }
  events.insert(events.end(), papers.begin(), papers.end());
}

}  // namespace bv::commerce::order
