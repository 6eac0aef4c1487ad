// The states are read as JSON, because a program need not include the commerce and payments domains.
#include "protocols/access/operators/open_items.hpp"

#include <algorithm>

#include "base/schema/json/json.hpp"
#include "protocols/access/crypto/json_members.hpp"
#include "runtime/common/money.hpp"

namespace bv::access {
namespace {

bool has_status_among(const json::object& state, const words& statuses) {
  return std::ranges::count(statuses, text_in(state, "status")) > 0;
}

std::string open_item_of_account(const json::object& account) {
  const auto balance = static_cast<std::int64_t>(number_in(account, "balance").value_or(0));
  if (balance == 0) return {};
  return "has a balance of " + common::to_text(common::money{balance, text_in(account, "currency")});
}

std::string open_item_of_order(const json::object& order) {
  if (!has_status_among(order, {"shipped", "delivered", "cancelled", "refunded"}))
    return "is " + text_in(order, "status") + " and has not shipped";
  if (text_in(order, "request") != "none") return "has an open " + text_in(order, "request") + " request";
  const auto is_open = [](const json::value& one) {
    return !has_status_among(one.as_object(), {"declined", "received", "exchanged"});
  };
  const auto* const returns = order.if_contains("returns");
  return returns && std::ranges::any_of(returns->as_array(), is_open) ? "has an open return" : "";
}

std::string open_item_of_payment(const json::object& payment) {
  const auto is_unpaid = [](const json::value& refund) {
    return has_status_among(refund.as_object(), {"owed", "pending", "failed"});
  };
  const auto* const refunds = payment.if_contains("refunds");
  const auto* const transfer = object_in(payment, "transfer");
  const bool owes = (refunds && std::ranges::any_of(refunds->as_array(), is_unpaid)) ||
                    (transfer && number_in(*transfer, "toRepayMinor").value_or(0) > 0);
  return owes ? "has a refund that is not paid out" : "";
}

}  // namespace

result<words> open_items_of(const data_subject& subject) {
  words items;
  for (const auto& [key, contract, state] : subject.entities) {
    const auto type = contract->domain() + "." + contract->name();
    const auto describe = type == "payments.account"    ? open_item_of_account
                          : type == "ecommerce.order"   ? open_item_of_order
                          : type == "ecommerce.payment" ? open_item_of_payment
                                                        : nullptr;
    if (!describe) continue;
    BV_ASSIGN(const auto text, schema::to_json(contract->state(), state, schema::instants::milliseconds));
    if (const auto item = describe(parse_object(text).value_or(json::object())); !item.empty())
      items.push_back(std::string(key.type_and_id()) + " " + item);
  }
  return items;
}

}  // namespace bv::access
