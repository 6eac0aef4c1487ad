#include "tools/connector_sim/node_tasks.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/connector/entity/entity_link.hpp"
#include "sim/plan/playbook.hpp"

namespace bv::connector_sim {
namespace {

/// How long a thread takes to get its turn.
constexpr sim::span scheduling_delay{std::chrono::microseconds{50}, std::chrono::milliseconds{2}};

}  // namespace

node_tasks::node_tasks(const sim::workload_environment& env, sim::sim_node& node)
    : time_(env.in.time()),
      node_(node),
      life_(node.life()),
      random_(runtime::derive_seed(env.what.seed, "connectors/" + node.name() + "/" + std::to_string(life_))),
      contracts_(sim::hosted_contracts(env.what.hosted)),
      tracer_(mutated("simulated-connectors-untraced") ? nullptr : node.process_tracer()),
      host_{node.actors().entities(),
            {node.actors().events(), contracts_},
            node.name(),
            node.clock().now(),
            [this, &trace = env.log](std::string_view message, const std::string& id, const error* problem) {
              auto text = std::string(message).append(": ").append(id);
              if (problem) text.append(": ").append(describe(*problem));
              trace.add(time_.now(), sim::trace_kind::node, node_.name(), text);
            },
            tracer_.get()},
      guard_(host_.entities, contracts_.all(),
             {.now = [&clock = node.clock()] { return clock.now(); },
              .shard_count = env.what.where.shards,
              .tracer = tracer_.get()}),
      following_(
          host_.store.log.follow([this](storage::shard_id, const runtime::event_kinds& grown) { on_growth(grown); })) {}

void node_tasks::add(const task_maker& make) {
  auto& entry = slots_.emplace_back();
  entry.task = make(random_.next(), [this, &entry, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) schedule(entry, {});
  });
  schedule(entry, {});
}

void node_tasks::on_growth(const runtime::event_kinds& grown) {
  const auto control = connector::control_events();
  const bool wakes_all = runtime::event_kinds::of({&control, 1}).may_share(grown);
  for (auto& entry : slots_)
    if (wakes_all || (entry.sent_kinds && entry.sent_kinds->may_share(grown))) schedule(entry, {});
}

/// An earlier turn replaces a later one, because each turn says when the next is due.
void node_tasks::schedule(slot& entry, duration delay) {
  const auto due = time_.now() + delay + sim::draw(scheduling_delay, random_);
  if (entry.next_turn && *entry.next_turn <= due) return;
  entry.next_turn = due;
  time_.at(due, [this, &entry, due, alive = std::weak_ptr(alive_)] {
    if (!alive.expired() && running() && entry.next_turn == due) take_turn(entry);
  });
}

void node_tasks::take_turn(slot& entry) {
  entry.next_turn.reset();
  const auto now = node_.clock().now();
  const auto due = entry.task->turn(now);
  const auto sent = entry.task->sent_events();
  entry.sent_kinds = sent.empty() ? std::nullopt : std::optional(runtime::event_kinds::of(sent));
  if (due) schedule(entry, std::max(*due - now, duration{}));
}

}  // namespace bv::connector_sim
