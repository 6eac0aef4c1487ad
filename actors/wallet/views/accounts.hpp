#pragma once

#include <bitvelocity/aggregate.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/limits.hpp"
#include "actors/wallet/contracts/statement.hpp"

namespace bv::payments {

inline constexpr std::string_view accounts_name = "accounts";

/// Key of an account's row in `accounts`.
bytes account_key(std::string_view tenant, std::string_view id);

/// Of the platform: nobody owns them, and only sagas move what is on them.
inline bool is_platforms(account::kind of) { return of == account::kind::fees || of == account::kind::outside; }

/// Whose it is. The platform's accounts are nobody's, whatever their first event says.
std::string owner_of(const statement::account_row& account);

/// What is known of another account, with its true owner; nothing if it was not opened, as far as this node has heard.
std::optional<statement::account_row> find_account(const runtime::context& about, std::string_view id);

/// The same, of one that people may send money to. Errors: `recipient_unknown`, `currency_mixed`.
result<statement::account_row> find_recipient(const runtime::context& about, const std::string& id,
                                              const common::money& amount);

/// Error `recipient_unknown` if the account's owner has been erased.
result<void> require_not_closed(const runtime::context& ctx, const std::string& id);

/// The platform's account of that kind (fees, outside): `fees-USD`. In a ledger of the first release
/// it may be somebody's wallet: then the next is the platform's that nobody has, `fees-USD~`.
std::string platform_account(const runtime::context& about, account::kind of, const std::string& currency);

/// What an account of that kind may send: what was set for all, else the node's limits for the currency.
limits::rules limits_of(const runtime::context& about, account::kind of, const std::string& currency);

}  // namespace bv::payments
