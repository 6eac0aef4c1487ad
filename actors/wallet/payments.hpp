#pragma once

#include <bitvelocity/domain.hpp>
#include <cstdint>
#include <memory>

#include "actors/payments_aggregates.hpp"
#include "actors/wallet/rules/account_names.hpp"

namespace bv::payments {

/// The ledger: what a node, the simulator and the tools know of it.
bv::domain domain();

/// In minor units. What an outside account has given away at
/// most: with a thousand of them no sum of balances overflows.
inline constexpr std::int64_t money_max = 1'000'000'000'000'000;
inline constexpr std::int64_t transfer_max = 1'000'000'000'000;

/// Accounts look each other up in `accounts`: a node that serves them must offer it as facts.
std::unique_ptr<runtime::projection> make_accounts();
std::unique_ptr<runtime::projection> make_barcodes();
std::unique_ptr<runtime::projection> make_statements();

using view_handle = std::shared_ptr<const runtime::projection_view>;
std::unique_ptr<runtime::query_handler> make_statement(view_handle statements);
std::unique_ptr<runtime::query_handler> make_daily_totals(view_handle statements);
std::unique_ptr<runtime::query_handler> make_barcode_picture(view_handle barcodes);

}  // namespace bv::payments
