#include "actors/devices/contracts/alert.hpp"

#include "actors/devices_aggregates.hpp"

namespace bv::devices::alert {
namespace {

using events = std::vector<event>;
using decision = result<events>;

decision on(const state& current, const raise& cmd, const runtime::context& ctx) {
  if (current.status != status::none) return events{};
  return events{raised{std::string(ctx.self.id()), cmd.cause, cmd.notify, cmd.at}};
}

decision on(const state& current, const resolve& cmd, const runtime::context&) {
  return current.status == status::cleared ? events{} : events{cleared{"", cmd.at}};
}

/// A cleared alert can still be acknowledged: it may have ended while somebody was reading it.
decision on(const state& current, const acknowledge&, const runtime::context& ctx) {
  if (current.acknowledged_at != timestamp{}) return events{};
  return events{acknowledged{std::string(ctx.principal), ctx.now}};
}

decision on(const state& current, const clear&, const runtime::context& ctx) {
  return current.status == status::cleared ? events{} : events{cleared{std::string(ctx.principal), ctx.now}};
}

void apply(state& current, const raised& evt) {
  current.cause = evt.cause;
  current.status = status::raised;
  current.raised_at = evt.at;
}
void apply(state& current, const acknowledged& evt) {
  if (current.status == status::raised) current.status = status::acknowledged;
  current.acknowledged_at = evt.at;
  current.acknowledged_by = evt.by;
}
void apply(state& current, const cleared& evt) {
  current.status = status::cleared;
  current.cleared_at = evt.at;
  current.cleared_by = evt.by;
}

}  // namespace

result<std::vector<event>> decide(const state& current, const command& cmd, const runtime::context& ctx) {
  if (current.status == status::none && !std::holds_alternative<raise>(cmd))
    return unknown("alert_unknown", "there is no such alert");
  return std::visit([&](const auto& alternative) { return on(current, alternative, ctx); }, cmd);
}

void evolve(state& current, const event& evt) {
  std::visit([&](const auto& alternative) { apply(current, alternative); }, evt);
}

}  // namespace bv::devices::alert

std::unique_ptr<bv::runtime::aggregate_type> bv::devices::make_alert() {
  return std::make_unique<runtime::typed_aggregate<alert::contract>>();
}
