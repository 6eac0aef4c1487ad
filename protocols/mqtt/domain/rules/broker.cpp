// The aggregate `bv_broker`. Its operations depend on each other within a batch, and its state has indexes, so it
// implements aggregate_type itself instead of `decide` and `evolve`.
#include "base/mutation.hpp"
#include "protocols/mqtt/domain/packets/topics.hpp"
#include "protocols/mqtt/domain/rules/session_store.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"
#include "protocols/mqtt_aggregates.hpp"
#include "runtime/common/rolling_upgrade.hpp"

namespace bv::mqtt::broker {
namespace {

/// Nothing: the command has no effect.
using decision = result<std::optional<event>>;

applied before_outcomes(batch operations, const runtime::context& ctx) {
  return {ctx.now, std::move(operations), 0, {}, {}};
}

decision on(const session_store& store, batch& cmd, const runtime::context& ctx) {
  const auto* const held = store.find_lease(cmd.lease);
  if (held && cmd.number <= held->batch && !mutated("mqtt-batch-applied-twice")) return std::nullopt;
  if (!held && cmd.number != 1) return rejected("lease_expired", "the node's MQTT lease has expired");
  if (!held) BV_TRY(common::require_no_nodes_of_0_2(ctx));
  return event{before_outcomes(std::move(cmd), ctx)};
}

decision on(const session_store& store, broadcast& cmd, const runtime::context& ctx) {
  if (ctx.self.id() != broker_id) return unknown("broker_unknown", "the broker's ID is main");
  if (!is_valid_topic(cmd.topic) || cmd.topic.find('\0') != cmd.topic.npos)
    return malformed("bad_topic", std::string(topic_rule));
  if (is_reserved(cmd.topic)) return malformed("bad_topic", "topics below $bv, $SYS and $share are reserved");
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  message published{std::move(cmd.topic), std::move(cmd.payload).value_or(""), {}, cmd.qos, cmd.retain};
  batch one{.state_bytes_max = state_bytes_limit};
  if (published.retain && !store.can_retain(published, {}, one))
    return rejected("broker_full", "sessions and retained messages have reached their size limit");
  one.operations.push_back({.action = send{std::move(published)}});
  return event{before_outcomes(std::move(one), ctx)};
}

decision on(const session_store& store, expire&, const runtime::context& ctx) {
  const auto due = store.next_due();
  if (due == timestamp{} || due > ctx.now) return std::nullopt;
  return event{timer_fired{before_outcomes({}, ctx)}};
}

decision on(const session_store&, publish&, const runtime::context&) {
  return rejected("mqtt_only", "without an MQTT connection, use the command broadcast");
}

decision on(const session_store&, subscribe&, const runtime::context&) {
  return rejected("mqtt_only", "only an MQTT connection can subscribe");
}

decision on(const session_store&, connect&, const runtime::context&) {
  return rejected("mqtt_only", "connect to the MQTT port instead");
}

class broker_aggregate final : public runtime::aggregate_type {
  struct holder final : runtime::entity_state {
    explicit holder(state stored) : store(std::move(stored)) {}
    session_store store;
  };
  static session_store& store_of(runtime::entity_state& held) { return static_cast<holder&>(held).store; }
  static const session_store& store_of(const runtime::entity_state& held) {
    return static_cast<const holder&>(held).store;
  }

 public:
  const schema::aggregate_contract& contract() const override { return broker::contract::reflection(); }
  std::unique_ptr<runtime::entity_state> create() const override { return std::make_unique<holder>(state{}); }

  result<std::vector<runtime::encoded_event>> handle(runtime::entity_state& held, bytes_view data,
                                                     const runtime::context& ctx) const override {
    command cmd;
    BV_TRY(broker::decode(data, cmd));
    if (!std::holds_alternative<batch>(cmd)) BV_TRY(validate(cmd));  // a node has validated its clients' packets
    BV_ASSIGN(auto decided, std::visit([&](auto& member) { return on(store_of(held), member, ctx); }, cmd));
    std::vector<runtime::encoded_event> events;
    if (!decided) return events;
    store_observer nobody;
    held.half_evolved = true;
    store_of(held).apply(applied_in(*decided), nobody);
    events.push_back({static_cast<std::uint16_t>(decided->index()), broker::encode(*decided)});
    held.half_evolved = false;
    return events;
  }

  result<void> replay(runtime::entity_state& held, bytes_view payload) const override {
    event stored;
    BV_TRY(broker::decode(payload, stored));
    store_observer nobody;
    store_of(held).apply(applied_in(stored), nobody);
    return {};
  }

  bytes encode(const runtime::entity_state& held) const override { return broker::encode(store_of(held).to_state()); }

  result<std::unique_ptr<runtime::entity_state>> decode(bytes_view data) const override {
    state stored;
    BV_TRY(broker::decode(data, stored));
    return std::make_unique<holder>(std::move(stored));
  }

  std::size_t size_bytes(const runtime::entity_state& held) const override {
    return sizeof(holder) + 2 * store_of(held).used_bytes();  // the factor stands for its indexes
  }

  /// Rounded up, so that deadlines close to each other share an event.
  timestamp wake_at(const runtime::entity_state& held) const override {
    constexpr std::int64_t step_ns = 100'000'000;
    return {(store_of(held).next_due().ns + step_ns - 1) / step_ns * step_ns};
  }

  bytes wake_command(const runtime::entity_state&) const override { return broker::encode(command{expire{}}); }
};

}  // namespace
}  // namespace bv::mqtt::broker

std::unique_ptr<bv::runtime::aggregate_type> bv::mqtt::make_broker() {
  return std::make_unique<broker::broker_aggregate>();
}
