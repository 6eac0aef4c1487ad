#pragma once

#include <string>
#include <string_view>

namespace bv::payments {

/// Whose an account can be, by its id. No id is in two of them, so nobody
/// can open an account in the name of another, or of the platform:
///
///   outside-USD, fees-USD    the platform's: its sagas open them, and move what is on them
///   shop@USD                 the shop's, for orders that are paid by wallet: its sagas open it. The first release had no `@` in ids
///   m-<32 hex digits>        merchants'; drawn when the account is opened
///   anything else            people's: a wallet is called as its owner is
enum class realm { people, merchants, platform, shop };
realm realm_of(std::string_view account);

/// Where a currency's money comes from and goes to, and who gets the fees. What
/// a ledger of the first release may have instead, `platform_account` knows.
std::string outside_account(std::string_view currency);
std::string fees_account(std::string_view currency);

/// A merchant's account. It belongs to a name that only operators give: that of the OAuth client `shop`.
inline constexpr std::string_view shop_owner = "client-shop";
std::string shop_account(std::string_view currency);

/// The holds of a merchant's settlement.
std::string payout_hold(std::string_view settlement_id);
std::string fee_hold(std::string_view settlement_id);
/// The payout's hold for the fee's, and the reverse. Empty for any other hold.
std::string other_settlement_hold(std::string_view hold_id);

}  // namespace bv::payments
