#pragma once

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <memory>
#include <string>
#include <string_view>

namespace bv::providers {

/// Starts the ID of each reconciliation that a payment hold waits for.
inline constexpr std::string_view hold_reconciliation_prefix = "promotion-";
inline constexpr std::string_view payments_held_code = "payments_held";

/// Of kind `overloaded`, so that a checkout waits as it does for a busy provider, and is not cancelled.
inline tl::unexpected<error> payments_held() {
  return failure(error_kind::overloaded, std::string(payments_held_code),
                 "payments are held until the reconciliation after a forced promotion is done; see "
                 "GET /api/bv/payment-holds/main");
}

std::unique_ptr<runtime::aggregate_type> make_dispute();

std::unique_ptr<runtime::projection> make_disputes();
std::unique_ptr<runtime::query_handler> make_list_disputes(common::view_handle disputes);

std::unique_ptr<runtime::projection> make_provider_statements();
std::unique_ptr<runtime::query_handler> make_list_differences(common::view_handle provider_statements);
std::unique_ptr<runtime::query_handler> make_list_failed_refunds(common::view_handle provider_statements);
std::unique_ptr<runtime::query_handler> make_list_waiting_refunds(common::view_handle provider_statements);
std::unique_ptr<runtime::query_handler> make_payments_as_csv(common::view_handle provider_statements);

}  // namespace bv::providers
