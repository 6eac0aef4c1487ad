#include "actors/wallet/rules/account_names.hpp"

#include <algorithm>

namespace bv::payments {
namespace {

constexpr std::string_view outside = "outside-", fees = "fees-", merchants = "m-", shop = "shop@";
constexpr std::size_t currency_size = 3, drawn_size = 32;

/// `USD`, or `USD~` and so on.
bool is_currency_of_platform(std::string_view text) {
  const auto code = text.substr(0, currency_size);
  return code.size() == currency_size && std::ranges::all_of(code, [](char c) { return c >= 'A' && c <= 'Z'; }) &&
         text.find_first_not_of('~', currency_size) == text.npos;
}

}  // namespace

realm realm_of(std::string_view account) {
  for (const auto prefix : {outside, fees})
    if (account.starts_with(prefix) && is_currency_of_platform(account.substr(prefix.size()))) return realm::platform;
  if (account.starts_with(shop) && is_currency_of_platform(account.substr(shop.size()))) return realm::shop;
  const bool drawn = account.starts_with(merchants) && account.size() == merchants.size() + drawn_size &&
                     account.find_first_not_of("0123456789abcdef", merchants.size()) == account.npos;
  return drawn ? realm::merchants : realm::people;
}

std::string outside_account(std::string_view currency) { return std::string(outside).append(currency); }
std::string fees_account(std::string_view currency) { return std::string(fees).append(currency); }
std::string shop_account(std::string_view currency) { return std::string(shop).append(currency); }
std::string payout_hold(std::string_view settlement_id) { return std::string(settlement_id) + "~payout"; }
std::string fee_hold(std::string_view settlement_id) { return std::string(settlement_id) + "~fee"; }

std::string other_settlement_hold(std::string_view hold_id) {
  const auto settlement_id = hold_id.substr(0, hold_id.rfind('~'));
  if (hold_id == fee_hold(settlement_id)) return payout_hold(settlement_id);
  return hold_id == payout_hold(settlement_id) ? fee_hold(settlement_id) : std::string();
}

}  // namespace bv::payments
