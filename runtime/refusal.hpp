#pragma once

#include <utility>

#include "base/result.hpp"

namespace bv::runtime {

/// What a passing refusal tells a client to wait before it asks again.
inline constexpr int passing_retry_after_ms = 1000;

/// Says, at the place where a rule refuses, that time or other people can change it:
///
///     if (left < wish.quantity) return runtime::for_now(rejected("insufficient_stock", …));
///
/// A refusal is final unless it is said to be passing. A final one is kept with the command id, and each retry gets
/// it again. After a passing one the same command under the same id is decided anew, but for copies that were under
/// way by then. The runtime itself makes passing what was refused after something was looked up in a read model.
/// What is of a kind that means "not now" (overloaded, unavailable) is never kept.
inline tl::unexpected<error> for_now(tl::unexpected<error> refusal) {
  if (refusal.value().retry_after_ms == 0) refusal.value().retry_after_ms = passing_retry_after_ms;
  return refusal;
}
/// The same as for_now().
inline tl::unexpected<error> retryable(tl::unexpected<error> rejection) { return for_now(std::move(rejection)); }
inline bool passes(const error& refusal) { return refusal.retry_after_ms > 0; }

/// Whether an error of that kind says no: asked again, nothing else would come
/// of it. The others say that it could not be done, or that nobody knows.
inline bool is_refusal(error_kind kind) {
  switch (kind) {
    case error_kind::invalid:
    case error_kind::unauthenticated:
    case error_kind::forbidden:
    case error_kind::not_found:
    case error_kind::conflict:
    case error_kind::precondition_failed:
    case error_kind::too_large: return true;
    case error_kind::overloaded:
    case error_kind::unavailable:
    case error_kind::timeout:
    case error_kind::internal: return false;
  }
  return false;
}

/// A refusal that is the first answer to its command id again: there is no time after which another would come.
inline constexpr int never_again = -1;
inline bool is_repeated(const error& refusal) { return refusal.retry_after_ms == never_again; }

}  // namespace bv::runtime
