#include "actors/devices/contracts/alert_rule.hpp"

#include <cmath>

#include "actors/devices/views/registry.hpp"
#include "actors/devices_aggregates.hpp"

namespace bv::devices::alert_rule {
namespace {

using events = std::vector<event>;
using decision = result<events>;

constexpr std::size_t rules_per_target_max = 32;

target target_of(const definition& rule) { return {rule.device, rule.group}; }

/// A number cannot be absent, so the contract's default stands for that. Only comparisons need a value.
result<definition> with_values(definition rule) {
  for (std::size_t i = 0; i < rule.conditions.size(); ++i) {
    auto& test = rule.conditions[i];
    if (test.value != condition{}.value) continue;
    if (test.kind != condition_kind::silent && test.kind != condition_kind::anomaly)
      return malformed("alert_rule_invalid", "the condition needs a value to compare with",
                       "conditions[" + std::to_string(i) + "].value");
    test.value = 0;
  }
  return rule;
}

/// Empty if the condition is valid.
std::string_view fault_in(const condition& test) {
  if (test.kind == condition_kind::silent)
    return test.silent_seconds == 0 ? "a silent condition needs silentSeconds" : "";
  if (test.silent_seconds != 0) return "only a silent condition has silentSeconds";
  if (test.series.empty()) return "the condition needs a series";
  if (!std::isfinite(test.value)) return "the value must be a finite number";
  if (test.kind == condition_kind::anomaly && (test.value < 0 || test.value > 1))
    return "an anomaly score is between 0 and 1";
  return {};
}

result<void> check_definition(const definition& rule) {
  if (rule.device.empty() == rule.group.empty())
    return malformed("alert_rule_invalid", "a rule needs either a device or a group", "device");
  for (std::size_t i = 0; i < rule.conditions.size(); ++i)
    if (const auto fault = fault_in(rule.conditions[i]); !fault.empty())
      return malformed("alert_rule_invalid", std::string(fault), "conditions[" + std::to_string(i) + "]");
  for (const auto& [user, email] : rule.notify)
    if (user.empty() ? email.empty() : !entity_key::make(entity_key::default_tenant, "user", user))
      return malformed("alert_rule_invalid", "a recipient needs a valid user ID, an e-mail address or both", "notify");
  return {};
}

result<void> check_target(const target& wanted, const runtime::context& ctx) {
  if (!wanted.device.empty() && !has_device(ctx, wanted.device))
    return unknown("device_unknown", "no device is registered as '" + wanted.device + "'", "device");
  if (!wanted.group.empty() && !has_group(ctx, wanted.group))
    return unknown("device_group_unknown", "there is no device group '" + wanted.group + "'", "group");
  const auto existing = attached_to(ctx, wanted).rules;
  if (existing.size() >= rules_per_target_max && !existing.find(ctx.self.id()))
    return rejected("too_many_alert_rules", "a device or group has at most 32 rules");
  return {};
}

decision on(const state& current, const definition& cmd, const runtime::context& ctx) {
  BV_ASSIGN(const auto rule, with_values(cmd));
  BV_TRY(check_definition(rule));
  if (rule == current.definition) return events{};
  BV_TRY(check_target(target_of(rule), ctx));
  return events{defined{rule, target_of(current.definition)}};
}

decision on(const state& current, const remove&, const runtime::context&) {
  if (current.definition.conditions.empty()) return unknown("alert_rule_unknown", "there is no such alert rule");
  return events{removed{target_of(current.definition)}};
}

void apply(state& current, const defined& evt) { current = {evt.definition, false}; }
void apply(state& current, const removed&) { current = {{}, true}; }

}  // namespace

result<std::vector<event>> decide(const state& current, const command& cmd, const runtime::context& ctx) {
  return std::visit([&](const auto& alternative) { return on(current, alternative, ctx); }, cmd);
}

void evolve(state& current, const event& evt) {
  std::visit([&](const auto& alternative) { apply(current, alternative); }, evt);
}

}  // namespace bv::devices::alert_rule

std::unique_ptr<bv::runtime::aggregate_type> bv::devices::make_alert_rule() {
  return std::make_unique<runtime::typed_aggregate<alert_rule::contract>>();
}
