// Holds a tenant's calls to the payment provider after a forced promotion. The entity `bv_payment_hold` decides, and
// each node remembers the tenants that it has released.
//
//   check → reconciliationDue → reconciliation.begin → finished or failed → noteOutcome
#include <bitvelocity/saga.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <bitvelocity/toolkit/service.hpp>
#include <chrono>
#include <set>
#include <utility>

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/providers/contracts/payment_hold.hpp"
#include "actors/shared/providers/contracts/reconciliation.hpp"
#include "actors/shared/providers/providers.hpp"
#include "actors/shared/providers/sagas/sagas.hpp"

namespace bv::providers {
namespace {

constexpr std::string_view hold_id = "main";
constexpr duration hold_check_pause = std::chrono::milliseconds{500};

bool asks_for_statement(const sagas::service_request& request) {
  processor::instruction instruction;
  return decode(request.body, instruction) && instruction.operation == processor::operation::statement;
}

class payment_gate final : public sagas::service_gate, public std::enable_shared_from_this<payment_gate> {
 public:
  payment_gate(const sagas::gate_host& host, const runtime::forced_promotion& promotion)
      : entities_(host.entities), notes_(host.notes), promotion_(promotion) {}

  void call(const std::shared_ptr<sagas::downstream>& target, sagas::service_request request,
            sagas::service_handler answer) override {
    const bool is_released = released_.with([&](const auto& tenants) { return tenants.contains(request.tenant); });
    if (is_released || asks_for_statement(request)) return target->call(std::move(request), std::move(answer));
    const auto tenant = request.tenant;
    check(tenant, [target, request = std::move(request), answer = std::move(answer)](bool released) {
      released ? target->call(request, answer) : answer(payments_held());
    });
  }

  /// The default tenant is reconciled at once, and any other when it first needs the provider.
  void start(runtime::startup_host host) override {
    watch_default_tenant(std::make_shared<const runtime::startup_host>(std::move(host)));
  }

  [[nodiscard]] bool holds_calls() const override {
    return holds_default_tenant_.with([](bool held) { return held; });
  }

 private:
  void check(const std::string& tenant, std::function<void(bool released)> done) {
    runtime::command_request request;
    request.entity = entity_key::trusted(tenant, payment_hold::contract::reflection().name(), hold_id);
    request.command =
        payment_hold::contract::encode(payment_hold::command(payment_hold::check{promotion_.epoch, promotion_.cut_at}));
    request.from.source = runtime::origin::node;
    entities_.ask(std::move(request), [self = shared_from_this(), tenant,
                                       done = std::move(done)](const result<runtime::receipt>& response) {
      const bool released = response && response->events.empty();
      if (released) self->released_.with([&](auto& tenants) { tenants.insert(tenant); });
      if (response || response.error().code == payments_held_code) self->report(tenant, !released);
      done(released);
    });
  }

  void report(const std::string& tenant, bool held) {
    if (tenant != entity_key::default_tenant) return;
    const bool was_held = holds_default_tenant_.with([&](bool& known) { return std::exchange(known, held); });
    if (was_held == held || !notes_) return;
    if (held) return notes_({runtime::note_level::warning, payments_held().value().message});
    notes_({runtime::note_level::info,
            "payments have resumed; review the differences of the reconciliation that "
            "GET /api/bv/payment-holds/main names"});
  }

  void watch_default_tenant(const std::shared_ptr<const runtime::startup_host>& host) {
    check(std::string(entity_key::default_tenant), [self = shared_from_this(), host](bool released) {
      if (!released) host->schedule(hold_check_pause, [self, host] { self->watch_default_tenant(host); });
    });
  }

  runtime::gateway& entities_;
  const runtime::note_handler notes_;
  const runtime::forced_promotion promotion_;
  sagas::guarded<std::set<std::string>> released_;  ///< at most one entry for each tenant
  sagas::guarded<bool> holds_default_tenant_{};
};

sagas::call begin_reconciliation(const payment_hold::reconciliation_due& fact) {
  // Nothing is in flight while payments are held.
  return sagas::to<reconciliation::contract>(fact.reconciliation,
                                             reconciliation::begin{.days = fact.days, .settled_seconds = 0});
}

std::vector<sagas::call> note_outcome(const reconciliation::state& ended) {
  if (!ended.id.starts_with(hold_reconciliation_prefix)) return {};
  const bool is_done = ended.status == reconciliation::status::done;
  const std::string reason = ended.reason.empty() ? "unknown" : ended.reason;
  return {sagas::to<payment_hold::contract>(std::string(hold_id),
                                            payment_hold::note_outcome{ended.id, is_done ? "" : reason})};
}

}  // namespace

std::shared_ptr<sagas::service_gate> make_payment_gate(const sagas::gate_host& host) {
  const auto promotion = runtime::find_forced_promotion(host.known);
  return promotion ? std::make_shared<payment_gate>(host, *promotion) : nullptr;
}

std::vector<sagas::reaction> payment_hold_reactions() {
  const auto on_end = [](const auto&, const reconciliation::state& ended) { return note_outcome(ended); };
  return {
      sagas::when<payment_hold::contract, payment_hold::reconciliation_due>("reconcile-for-hold", begin_reconciliation),
      sagas::when_with_state<reconciliation::contract, reconciliation::finished>("release-hold", on_end),
      sagas::when_with_state<reconciliation::contract, reconciliation::failed>("extend-hold", on_end)};
}

}  // namespace bv::providers
