// The aggregate `bv_broker`. Its operations depend on each other within a batch, and its state has indexes, so it
// implements aggregate_type itself instead of `decide` and `evolve`.
#include "base/mutation.hpp"
#include "protocols/mqtt/domain/packets/topics.hpp"
#include "protocols/mqtt/domain/rules/decision.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"
#include "protocols/mqtt_aggregates.hpp"
#include "runtime/common/rolling_upgrade.hpp"

namespace bv::mqtt::broker {
namespace {

using outcome = result<std::vector<event>>;

timestamp next_due(const session_store& store) { return earlier_of(store.next_due(), next_upkeep(store)); }

/// Decides one command, and changes the partition.
class command_handler {
 public:
  command_handler(partition_state& partition, const runtime::context& ctx)
      : partition_(partition), store_(partition.store), ctx_(ctx) {}

  outcome operator()(batch& cmd) {
    const auto* const held = store_.find_lease(cmd.lease);
    if (held && cmd.number <= held->batch && !mutated("mqtt-batch-applied-twice")) return {};
    if (!held && cmd.number != 1) return rejected("lease_expired", "the node's MQTT lease has expired");
    if (!held) BV_TRY(common::require_no_nodes_of_0_2(ctx_));
    if (!has_rows()) return without_rows(before_outcomes(ctx_.now, std::move(cmd)));
    auto operations = std::exchange(cmd.operations, {});
    const bool is_unused = is_main() && store_.epoch() == 0 && !store_.is_partitioned();
    return with_rows(cmd, [&](decision& next) {
      if (is_unused && cmd.partitions > 1) next.repartition(std::min(cmd.partitions, partitions_max));
      for (auto& operation : operations) {
        next.perform(std::move(operation));
        if (next.is_full()) break;  // the node sends the rest again
      }
    });
  }

  outcome operator()(broadcast& cmd) {
    BV_TRY(require_main());
    if (!is_valid_topic(cmd.topic) || cmd.topic.find('\0') != cmd.topic.npos)
      return malformed("bad_topic", std::string(topic_rule));
    if (is_reserved(cmd.topic)) return malformed("bad_topic", "topics below $bv, $SYS and $share are reserved");
    BV_TRY(common::require_no_nodes_of_0_2(ctx_));
    message published{std::move(cmd.topic), std::move(cmd.payload).value_or(""), {}, cmd.qos, cmd.retain};
    batch one{.state_bytes_max = state_bytes_limit};
    if (has_rows())
      return with_rows(one, [&](decision& next) { next.perform({.action = send{std::move(published)}}); });
    if (published.retain && !store_.can_retain(published, {}, one))
      return rejected("broker_full", "sessions and retained messages have reached their size limit");
    one.operations.push_back({.action = send{std::move(published)}});
    return without_rows(before_outcomes(ctx_.now, std::move(one)));
  }

  outcome operator()(expire&) {
    const auto due = next_due(store_);
    if (due == timestamp{} || due > ctx_.now) return {};
    if (!has_rows()) return without_rows(timer_fired{before_outcomes(ctx_.now, {})});
    return with_rows(
        {}, [](decision& next) { next.keep_up(); }, true);
  }

  outcome operator()(relay& cmd) {
    const auto is_known = [&](const sequenced& message) { return store_.has_received(message.sequence); };
    if (!mutated("mqtt-relayed-twice")) std::erase_if(cmd.messages, is_known);
    if (cmd.messages.empty()) return {};
    std::size_t count = 0;
    BV_ASSIGN(auto events, with_rows({}, [&](decision& next) {
                do next.relay(std::move(cmd.messages[count]));
                while (++count < cmd.messages.size() && !next.is_full());
              }));
    if (count < cmd.messages.size()) events.emplace_back(relay_cut{});
    return events;
  }

  outcome operator()(remove_session& cmd) {
    BV_TRY(common::require_feature_level(ctx_, runtime::level_after_0_3));
    BV_ASSIGN(const auto* const stored, rows_for_decision(partition_, ctx_));
    if (!store_.find_session(cmd.client_id)) {
      auto totals = store_.rows().value_or(row_state{});
      if (!row_map(stored, row_key::prefix_of(ctx_.self), partition_.recent, totals)
               .get(row_key::session(cmd.client_id)))
        return unknown("session_unknown", "this partition has no session with the client ID " + cmd.client_id);
    }
    return with_rows({}, [&](decision& next) { next.remove_session(cmd.client_id); });
  }

  outcome operator()(set_partitions& cmd) {
    BV_TRY(require_main());
    BV_TRY(common::require_feature_level(ctx_, runtime::level_after_0_3));
    if (cmd.count < store_.partitions())
      return rejected("partitions_lowered", "the tenant has " + std::to_string(store_.partitions()) +
                                                " partitions, and that number can only be raised");
    if (cmd.count == store_.partitions()) return {};
    // Other partitions would not know which messages the sessions of an earlier release need.
    if (store_.rows() ? store_.rows()->unindexed_after < store_.rows()->unindexed_through : !store_.sessions().empty())
      return failure({error_kind::overloaded,
                      "overloaded",
                      "the broker has not converted its sessions yet; it does so while a node serves MQTT",
                      {},
                      1000});
    return with_rows({}, [&](decision& next) { next.repartition(cmd.count); });
  }

  outcome operator()(start_sweep&) {
    if (!store_.rows() || !should_sweep(*store_.rows(), ctx_.now)) return {};
    return with_rows(
        {}, [](decision& next) { next.start_sweep(); }, true);
  }

  outcome operator()(publish&) {
    return rejected("mqtt_only", "without an MQTT connection, use the command broadcast");
  }
  outcome operator()(subscribe&) { return rejected("mqtt_only", "only an MQTT connection can subscribe"); }
  outcome operator()(connect&) { return rejected("mqtt_only", "connect to the MQTT port instead"); }

 private:
  [[nodiscard]] bool is_main() const { return ctx_.self.id() == broker_id; }
  [[nodiscard]] result<void> require_main() const {
    if (is_main()) return {};
    return unknown("broker_unknown", "the broker's ID is main");
  }
  [[nodiscard]] bool has_rows() const {
    return store_.rows() || !runtime::cluster_is_below(ctx_.known, runtime::level_after_0_3);
  }

  /// As release 0.3, whose nodes must be able to apply the event.
  outcome without_rows(event decided) {
    store_observer nobody;
    partition_.half_evolved = true;
    partition_.store.apply(*applied_in(decided), nobody);
    std::vector<event> events;
    events.push_back(std::move(decided));
    return events;
  }

  template <class Act>
  outcome with_rows(batch limits, const Act& act, bool is_timer = false) {
    BV_ASSIGN(const auto* const stored, rows_for_decision(partition_, ctx_));
    partition_.half_evolved = true;
    decision next(partition_, stored, std::move(limits), ctx_);
    act(next);
    return std::move(next).finish(is_timer);
  }

  partition_state& partition_;
  const session_store& store_;
  const runtime::context& ctx_;
};

class broker_aggregate final : public runtime::aggregate_type {
  static partition_state& partition_of(runtime::entity_state& held) { return static_cast<partition_state&>(held); }
  static const partition_state& partition_of(const runtime::entity_state& held) {
    return static_cast<const partition_state&>(held);
  }

 public:
  const schema::aggregate_contract& contract() const override { return broker::contract::reflection(); }
  std::unique_ptr<runtime::entity_state> create() const override { return std::make_unique<partition_state>(state{}); }

  result<std::vector<runtime::encoded_event>> handle(runtime::entity_state& held, bytes_view data,
                                                     const runtime::context& ctx) const override {
    command cmd;
    BV_TRY(broker::decode(data, cmd));
    // A node has validated its clients' packets.
    if (!std::holds_alternative<batch>(cmd) && !std::holds_alternative<relay>(cmd)) BV_TRY(validate(cmd));
    BV_ASSIGN(const auto decided, std::visit(command_handler(partition_of(held), ctx), cmd));
    std::vector<runtime::encoded_event> events;
    events.reserve(decided.size());
    for (const auto& each : decided) events.push_back({static_cast<std::uint16_t>(each.index()), broker::encode(each)});
    held.half_evolved = false;
    return events;
  }

  result<void> replay(runtime::entity_state& held, bytes_view payload) const override {
    event stored;
    BV_TRY(broker::decode(payload, stored));
    store_observer nobody;
    if (auto* const operations = applied_in(stored)) partition_of(held).store.apply(*operations, nobody);
    partition_of(held).forget_rows();
    return {};
  }

  bytes encode(const runtime::entity_state& held) const override {
    return broker::encode(partition_of(held).store.to_state());
  }

  result<std::unique_ptr<runtime::entity_state>> decode(bytes_view data) const override {
    state stored;
    BV_TRY(broker::decode(data, stored));
    return std::make_unique<partition_state>(std::move(stored));
  }

  /// The factor stands for the indexes.
  std::size_t size_bytes(const runtime::entity_state& held) const override {
    const auto& partition = partition_of(held);
    return sizeof(partition) + 2 * (partition.store.used_bytes() + partition.recent.size_bytes());
  }

  /// Rounded up, so that deadlines close to each other share an event.
  timestamp wake_at(const runtime::entity_state& held) const override {
    constexpr std::int64_t step_ns = 100'000'000;
    return {(next_due(partition_of(held).store).ns + step_ns - 1) / step_ns * step_ns};
  }

  bytes wake_command(const runtime::entity_state&) const override { return broker::encode(command{expire{}}); }

  std::optional<std::uint64_t> needs_events_after(const runtime::entity_state& held) const override {
    const auto& rows = partition_of(held).store.rows();
    return rows && rows->change > 0 ? std::optional(rows->released_version) : std::nullopt;
  }
};

}  // namespace
}  // namespace bv::mqtt::broker

std::unique_ptr<bv::runtime::aggregate_type> bv::mqtt::make_broker() {
  return std::make_unique<broker::broker_aggregate>();
}
