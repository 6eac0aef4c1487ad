#include "actors/shared/providers/contracts/payment_hold.hpp"

#include <algorithm>
#include <chrono>

#include "actors/providers_aggregates.hpp"
#include "actors/shared/providers/providers.hpp"

namespace bv::providers::payment_hold {
namespace {

using events = std::vector<event>;

constexpr duration retry_pause = std::chrono::minutes{1};
/// A statement lists payments by their start, and a customer has less than a day to pay on the provider's page.
constexpr std::int64_t days_before_cut = 1;
constexpr std::int64_t reconciled_days_max = 30;

reconciliation_due next_reconciliation(const began& hold, std::uint32_t attempt, timestamp now) {
  const auto days_since_cut = std::chrono::ceil<std::chrono::days>(now - hold.cut_at).count();
  const auto days = std::clamp<std::int64_t>(days_since_cut + days_before_cut, 1, reconciled_days_max);
  return {std::string(hold_reconciliation_prefix) + std::to_string(hold.epoch) + "-" + std::to_string(attempt),
          static_cast<std::uint32_t>(days)};
}

}  // namespace

result<events> decide(const state& current, const check& cmd, const runtime::context& ctx) {
  if (cmd.epoch <= current.epoch) return current.held ? result<events>(payments_held()) : events{};
  const began hold{cmd.epoch, cmd.cut_at};
  return events{hold, next_reconciliation(hold, 1, ctx.now)};
}

result<events> decide(const state& current, const note_outcome& cmd, const runtime::context& ctx) {
  if (!current.held || cmd.reconciliation != current.reconciliation) return events{};
  if (cmd.failure.empty()) return events{released{false}};
  return events{reconciliation_failed{cmd.failure, ctx.now + retry_pause}};
}

result<events> decide(const state& current, const retry&, const runtime::context& ctx) {
  if (current.retry_at == timestamp{}) return events{};
  return events{next_reconciliation({current.epoch, current.cut_at}, current.attempts + 1, ctx.now)};
}

result<events> decide(const state& current, const release&, const runtime::context&) {
  if (current.epoch == 0)
    return unknown("payment_hold_unknown", "there is no such hold; after a forced promotion, its ID is `main`");
  return current.held ? events{released{true}} : events{};
}

void evolve(state& current, const began& evt) { current = {.held = true, .epoch = evt.epoch, .cut_at = evt.cut_at}; }
void evolve(state& current, const reconciliation_due& evt) {
  current.reconciliation = evt.reconciliation;
  current.retry_at = {};
  ++current.attempts;
}
void evolve(state& current, const reconciliation_failed& evt) {
  current.failure = evt.reason;
  current.retry_at = evt.retry_at;
}
void evolve(state& current, const released& evt) {
  current.held = false;
  current.overridden = evt.overridden;
  current.retry_at = {};
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& current) {
  if (current.retry_at == timestamp{}) return std::nullopt;
  return runtime::wake_up_at<command>{current.retry_at, retry{}};
}

}  // namespace bv::providers::payment_hold

std::unique_ptr<bv::runtime::aggregate_type> bv::providers::make_payment_hold() {
  return std::make_unique<runtime::typed_aggregate<payment_hold::contract>>(runtime::failover_rules{
      .promotion_notice = "Payments are held until they are reconciled, and invoices start a new series."});
}
