// Runs may overlap and repeat. This entity accepts a day only from a run that saw the last closed one, so each day is
// closed once and in order.

#include "actors/shop/closing/contracts/bv_day_end.hpp"

#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/closing_aggregates.hpp"
#include "actors/shop/closing/rules/days.hpp"

namespace bv::closing::bv_day_end {
namespace {

using events = std::vector<event>;

result<events> handle(const state&, const enable& cmd, const runtime::context& ctx) {
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  return events{enabled{cmd.email.value_or(""), cmd.past_days, ctx.now}};
}

result<events> handle(const state& current, const disable&, const runtime::context& ctx) {
  return current.enabled ? events{disabled{ctx.now}} : events{};
}

result<events> handle(const state& current, const follow_zone& cmd, const runtime::context&) {
  return current.enabled && current.schedule_zone != cmd.time_zone ? events{zone_followed{cmd.time_zone}} : events{};
}

result<events> handle(const state& current, const close_day& cmd, const runtime::context& ctx) {
  const bool is_next = cmd.previous_day == (current.last_closed ? current.last_closed->day : "");
  if (!current.enabled || (!is_next && !mutated("day-closed-by-each-run"))) return events{};
  return events{day_closed{{cmd.period, cmd.summary, books_agree(cmd.summary), ctx.now}, current.email, cmd.shop_name}};
}

void apply_event(state& current, const enabled& evt) {
  if (!current.enabled) {
    current.enabled_at = evt.at;
    current.past_days = evt.past_days;
  }
  current.enabled = true;
  current.email = evt.email;
  current.schedule_zone.clear();  // the next run then restores a schedule that an operator has deleted
}

void apply_event(state& current, const disabled&) {
  current.enabled = false;
  current.email.clear();
}

void apply_event(state& current, const zone_followed& evt) { current.schedule_zone = evt.time_zone; }

void apply_event(state& current, const day_closed& evt) {
  current.last_closed = evt.closed.period;
  current.enabled_at = {};
  current.past_days = 0;
  ++current.closed_days;
  if (!evt.closed.agrees) ++current.days_with_differences;
}

}  // namespace

result<std::vector<event>> decide(const state& current, const command& cmd, const runtime::context& ctx) {
  if (ctx.self.id() != "main") return unknown("shop_unknown", "the shop's id must be main");
  return std::visit([&](const auto& alternative) { return handle(current, alternative, ctx); }, cmd);
}

void evolve(state& current, const event& evt) {
  std::visit([&](const auto& alternative) { apply_event(current, alternative); }, evt);
}

}  // namespace bv::closing::bv_day_end

std::unique_ptr<bv::runtime::aggregate_type> bv::closing::make_bv_day_end() {
  return std::make_unique<runtime::typed_aggregate<bv_day_end::contract>>();
}
