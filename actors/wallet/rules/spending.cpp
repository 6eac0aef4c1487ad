#include "actors/wallet/rules/spending.hpp"

#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <chrono>
#include <string>
#include <utility>

#include "actors/wallet/views/accounts.hpp"

namespace bv::payments {
namespace {

struct calendar {
  std::uint32_t day, month, minute;  ///< since 1970, UTC
};
calendar calendar_of(timestamp at) {
  const std::chrono::sys_time<duration> moment{duration(at.ns)};
  const std::chrono::year_month_day date{std::chrono::floor<std::chrono::days>(moment)};
  const auto whole = [](auto since) { return static_cast<std::uint32_t>(since.count()); };
  return {
      whole(std::chrono::floor<std::chrono::days>(moment).time_since_epoch()),
      static_cast<std::uint32_t>((static_cast<int>(date.year()) - 1970) * 12) + static_cast<unsigned>(date.month()) - 1,
      whole(std::chrono::floor<std::chrono::minutes>(moment).time_since_epoch())};
}

}  // namespace

result<void> require_within_limits(const account::state& now, const common::money& amount,
                                   const runtime::context& about) {
  if (is_platforms(now.kind)) return {};
  const auto rules = limits_of(about, now.kind, now.currency);
  const auto at = calendar_of(about.now);
  const auto text_of = [&](std::int64_t minor) { return to_text(common::money{minor, now.currency}); };
  const auto within = [&](std::int64_t most, std::int64_t before, std::string_view of) -> result<void> {
    if (most == 0 || before + amount.minor <= most) return {};
    return common::rejected("above_limit",
                            text_of(most) + " may be sent " + std::string(of) +
                                (before > 0 ? ", " + text_of(before) + " of which is already used" : ""));
  };
  BV_TRY(within(rules.per_transfer, 0, "at a time"));
  BV_TRY(within(rules.per_day, now.held + (now.spent.day == at.day ? now.spent.day_minor : 0), "a day"));
  BV_TRY(within(rules.per_month, now.held + (now.spent.month == at.month ? now.spent.month_minor : 0), "a month"));
  if (rules.transfers_per_minute > 0 && now.spent.minute == at.minute &&
      now.spent.minute_count >= rules.transfers_per_minute)
    return common::rejected(
        "too_many_transfers",
        "an account makes at most " + std::to_string(rules.transfers_per_minute) + " transfers a minute");
  // Sagas have asked for the approval already.
  if (rules.approval_above > 0 && amount.minor > rules.approval_above && !about.principal.empty())
    return common::rejected("approval_needed", "amounts above " + text_of(rules.approval_above) +
                                                   " require approval; send a payment intent");
  return {};
}

void count_spent(account::spent& so_far, std::int64_t minor, timestamp at) {
  const auto when = calendar_of(at);
  if (std::exchange(so_far.day, when.day) != when.day) so_far.day_minor = 0;
  if (std::exchange(so_far.month, when.month) != when.month) so_far.month_minor = 0;
  if (std::exchange(so_far.minute, when.minute) != when.minute) so_far.minute_count = 0;
  so_far.day_minor += minor;
  so_far.month_minor += minor;
  ++so_far.minute_count;
}

}  // namespace bv::payments
