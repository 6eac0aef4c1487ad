#include "actors/wallet/rules/withdrawals.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <string>

namespace bv::payments::intent {
namespace {

constexpr std::size_t withdrawals_max = 100;

/// With the top-up's ID before the `~`, a statement shows the transfer as a part of the top-up.
std::string withdrawal_transfer_id(const std::string& intent_id, std::uint64_t version) {
  constexpr std::size_t prefix_size_max = 100;
  const auto prefix = intent_id.size() <= prefix_size_max ? intent_id : to_hex(hash128(intent_id));
  return prefix + "~provider-" + std::to_string(version);
}

}  // namespace

result<std::vector<event>> on(const state& current, const record_withdrawal& cmd, const runtime::context& ctx) {
  // A forced promotion can lose a top-up. The reconciliation then reports its money.
  if (current.purpose != purpose::top_up) return std::vector<event>{};
  if (current.status == status::under_way)
    return failure(error_kind::unavailable, "payment_changed", "the top-up is neither credited nor rejected yet");
  BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  auto changed = cmd.withdrawal;
  const auto* const known = current.withdrawals.find(changed.id);
  changed.at = known ? known->at : ctx.now;
  if (known && (known->failed || *known == changed)) return std::vector<event>{};
  if (!known && current.withdrawals.size() >= withdrawals_max)
    return rejected("too_many_refunds",
                    "a top-up has at most " + std::to_string(withdrawals_max) + " refunds and disputes");

  auto taken_minor = changed.minor;
  for (const auto& other : current.withdrawals)
    if (other.id != changed.id) taken_minor += other.minor;
  // The wallet owes no more than it got, even if the bank takes more.
  const bool credited = current.status == status::paid && !mutated("top-up-chargeback-ignored");
  const auto change_minor = std::min(taken_minor, credited ? current.amount.minor : 0) - current.reclaimed_minor;
  return std::vector<event>{withdrawal_recorded{std::move(changed),
                                                {change_minor, current.amount.currency},
                                                current.to,
                                                withdrawal_transfer_id(current.id, ctx.version),
                                                ctx.now}};
}

void apply(state& current, const withdrawal_recorded& evt) {
  current.withdrawals.put(evt.withdrawal);
  current.reclaimed_minor += evt.reclaimed.minor;
}

}  // namespace bv::payments::intent
