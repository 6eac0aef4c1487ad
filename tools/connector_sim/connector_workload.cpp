// Every node runs every connector of the plan. Records are produced once the outgoing connectors exist, so retention has
// to keep all events of the sources' carts for them. After the chaos phase, an operator resumes the connectors and
// retries their dead letters until the brokers have everything.
#include "tools/connector_sim/connector_workload.hpp"

#include <algorithm>
#include <deque>

#include "base/assert.hpp"
#include "protocols/connector/entity/incoming_status.hpp"
#include "protocols/connector/outbound/outgoing_connector.hpp"
#include "tools/connector_sim/invariants.hpp"
#include "tools/connector_sim/node_tasks.hpp"
#include "tools/connector_sim/sink_topic.hpp"
#include "tools/connector_sim/source_topic.hpp"

namespace bv::connector_sim {
namespace {

constexpr duration supervision_interval = std::chrono::milliseconds{100};
constexpr duration operator_interval = std::chrono::seconds{5};
constexpr duration recovery_max = std::chrono::minutes{2};

class connector_workload final : public sim::workload {
 public:
  explicit connector_workload(sim::workload_environment env)
      : env_(std::move(env)), hosts_(env_.what.where.clustered() ? env_.what.where.nodes : 1) {
    for (auto& table : sinks_of(env_.what)) undeclared_.insert(sinks_.emplace_back(env_, std::move(table)).id());
    for (auto& table : sources_of(env_.what)) sources_.emplace_back(env_, std::move(table));
  }

  void start() override {
    operator_due_ = now() + env_.what.time.warm_up + env_.what.time.chaos;
    chaos_end_ = operator_due_;
    give_up_at_ = chaos_end_ + recovery_max;
    for (const auto& sink : sinks_)
      if (sink.replay_after() > duration{}) replays_due_[sink.id()] = std::min(now() + sink.replay_after(), chaos_end_);
    supervise();
  }

  [[nodiscard]] bool done() const override { return done_; }

 private:
  [[nodiscard]] timestamp now() const { return env_.in.time().now(); }

  void supervise() {
    for (std::size_t number = 0; number < hosts_.size(); ++number) restart_tasks(*env_.in.nodes()[number]);
    for (auto& source : sources_) source.rebalance(supervision_interval);
    if (!producing_) await_declarations();
    for (auto& sink : sinks_) request_replay(sink);
    if (now() >= operator_due_) act_as_operator();
    const bool complete = now() >= chaos_end_ && std::ranges::all_of(sources_, &source_topic::is_drained) &&
                          first_missing_event().empty();
    if (!complete && now() < give_up_at_) return env_.in.time().after(supervision_interval, [this] { supervise(); });
    for (const auto& source : sources_) source.check_end();
    if (const auto missing = first_missing_event(); !missing.empty()) env_.breach(events_delivered.name, missing);
    hosts_.clear();
    done_ = true;
  }

  void restart_tasks(sim::sim_node& node) {
    auto& tasks = hosts_[node.number()];
    if (tasks && !tasks->running()) tasks.reset();
    if (tasks || !node.serving() || node.stopping()) return;
    tasks = std::make_unique<node_tasks>(env_, node);
    for (auto& sink : sinks_) add_outgoing(*tasks, sink.declaration(node.name()));
    for (auto& source : sources_) add_incoming(*tasks, source);
  }

  static void add_outgoing(node_tasks& tasks, const connector::outgoing_declaration& declared) {
    const auto resolved = connector::declaration_of(declared, tasks.host().store.contracts);
    BV_ASSERT(resolved, "the program hosts carts");
    tasks.add([&](std::uint64_t seed, std::function<void()> wake) {
      return std::make_unique<connector::outgoing_connector>(tasks.host(), declared, *resolved, seed, std::move(wake));
    });
  }

  static void add_incoming(node_tasks& tasks, source_topic& source) {
    const auto channel = std::make_shared<connector::incoming_channel>();
    connector::incoming_declaration declared{source.table().id(), "a simulated topic", {}};
    tasks.add([&](std::uint64_t seed, const std::function<void()>& wake) {
      declared.wake = wake;
      return source.join(tasks.entities(), channel, seed, wake);
    });
    tasks.add([&](std::uint64_t, const std::function<void()>& wake) {
      return std::make_unique<connector::incoming_status>(tasks.host(), declared, channel, wake);
    });
  }

  /// Null if no node serves.
  [[nodiscard]] sim::sim_node* serving_node() const {
    for (std::size_t number = 0; number < hosts_.size(); ++number)
      if (auto& node = *env_.in.nodes()[number]; hosts_[number] && node.serving()) return &node;
    return nullptr;
  }

  void await_declarations() {
    producing_ = undeclared_.empty();
    if (producing_) std::ranges::for_each(sources_, &source_topic::produce);
    auto* const node = serving_node();
    if (producing_ || !node) return;
    const auto id = *undeclared_.begin();
    node->view({.entity = connector::entity_of(id)}, [this, id](const result<runtime::entity_view>& view) {
      if (view && view->version > 0) undeclared_.erase(id);
    });
  }

  static runtime::command_request operator_request(const std::string& id, const connector::model::command& command) {
    return {.entity = connector::entity_of(id),
            .command = connector::model::contract::encode(command),
            .from = {.source = runtime::origin::node}};
  }

  /// The request is repeated until one is accepted.
  void request_replay(sink_topic& sink) {
    const auto due = replays_due_.find(sink.id());
    auto* const node = serving_node();
    if (due == replays_due_.end() || now() < due->second || !node) return;
    due->second = now() + operator_interval;
    sink.expect_replay();
    node->ask(operator_request(sink.id(), connector::model::replay{.from_beginning = true}),
              [this, id = sink.id()](const result<runtime::receipt>& receipt) {
                if (receipt) replays_due_.erase(id);
              });
  }

  /// Neither command has an effect on a connector that is running and has no retries or dead letters.
  void act_as_operator() {
    auto* const node = serving_node();
    if (!node) return;
    operator_due_ = now() + operator_interval;
    const auto send = [node](const std::string& id, const connector::model::command& command) {
      node->ask(operator_request(id, command), [](const result<runtime::receipt>&) {});
    };
    for (const auto& source : sources_) send(source.table().id(), connector::model::resume{});
    for (const auto& sink : sinks_) {
      send(sink.id(), connector::model::resume{});
      send(sink.id(), connector::model::replay_dead_letters{});
    }
  }

  /// Empty if every sink has every event of the sources' carts.
  [[nodiscard]] std::string first_missing_event() const {
    for (const auto& sink : sinks_)
      for (const auto& source : sources_)
        for (std::uint32_t number = 0; number < source.table().carts; ++number) {
          const auto cart = source.table().cart(number);
          if (const auto version = sink.first_missing(cart, source.table().records_per_cart))
            return sink.id().append(" never delivered ").append(cart).append(" v").append(std::to_string(version));
        }
    return {};
  }

  const sim::workload_environment env_;
  std::deque<sink_topic> sinks_;
  std::deque<source_topic> sources_;
  std::vector<std::unique_ptr<node_tasks>> hosts_;  ///< by node; after the topics, which its tasks refer to
  std::set<std::string> undeclared_;                ///< IDs of the sinks whose entity has not been seen yet
  std::map<std::string, timestamp> replays_due_;    ///< by sink ID
  timestamp chaos_end_, operator_due_, give_up_at_;
  bool producing_ = false, done_ = false;
};

}  // namespace

std::unique_ptr<sim::workload> make_connector_workload(const sim::workload_environment& env) {
  if (sinks_of(env.what).empty() && sources_of(env.what).empty()) return nullptr;
  return std::make_unique<connector_workload>(env);
}

}  // namespace bv::connector_sim
