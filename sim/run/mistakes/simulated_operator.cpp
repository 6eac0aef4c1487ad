// The mistakes. Their remedies are in simulated_operator_runbooks.cpp.
#include "sim/run/mistakes/simulated_operator.hpp"

#include <vector>

#include "sim/plan/scenario/check_mistakes.hpp"
#include "sim/plan/scenario/format.hpp"
#include "sim/plan/times.hpp"
#include "sim/trace/fault_bands.hpp"
#include "sim/world/region/node_region.hpp"

namespace bv::sim {
namespace {

/// Opens the store, and returns each shard's last index, term and vote.
result<std::vector<std::uint64_t>> read_durable_state(node_disk& disk, std::uint16_t shards) {
  BV_ASSIGN(auto store, disk.open_offline());
  std::vector<std::uint64_t> state;
  for (storage::shard_id shard{0}; shard.value < shards; ++shard.value) {
    BV_ASSIGN(const auto hard, store.log->read_hard_state(shard));
    state.insert(state.end(), {store.log->bounds(shard).last.value, hard.term.value, hard.vote});
  }
  BV_TRY(store.close());
  return state;
}

}  // namespace

void simulated_operator::tell(const sim_node& node, const std::string& text) {
  env_.log.add(now(), trace_kind::fault, node.name(), text);
}

void simulated_operator::require(const result<void>& outcome) const {
  if (!outcome) env_.violated("node_starts", "an operator's action failed: " + describe(outcome.error()));
}

void simulated_operator::enqueue(const fault_action& mistake, sim_node& node) {
  waiting_.emplace_back(mistake, &node);
  if (std::exchange(is_watching_, true)) return;
  audit_.restart_deadlines();
  watch();
}

void simulated_operator::heal() {
  waiting_.clear();
  while (finish_stage_) finish_stage();
}

void simulated_operator::begin_next() {
  const auto mistake = waiting_.front().first;
  auto& node = *waiting_.front().second;
  const bool belongs = env_.simulated.belongs(node);
  if (belongs && (!node.up() || node.stopping())) return;
  // The members can tell a copy from a node that has moved only while they are linked with the original.
  if (std::holds_alternative<second_copy_fault>(mistake) && !node.region() && !has_recovered()) return;
  waiting_.pop_front();
  if (!belongs) return tell(node, "not a member, so the fault is skipped");
  mistakes_.emplace(format::fault_kinds[mistake.index()]);
  is_recovering_ = true;
  std::visit(
      [&]<class Fault>(const Fault& chosen) {
        if constexpr (operator_mistake<Fault>) require(begin(chosen, node));
      },
      mistake);
}

void simulated_operator::begin_stage(const sim_node& node, const std::string& description, duration lasts,
                                     action finish) {
  tell(node, description);
  audit_.restart_deadlines();
  finish_stage_ = [this, &node, description, finish = std::move(finish)] {
    tell(node, std::string(fault_over) + description);
    return finish();
  };
  env_.simulated.time().after(std::min(lasts, worlds_end - now()), [this, stage = ++stages_] {
    if (stage == stages_ && finish_stage_) finish_stage();
  });
}

void simulated_operator::finish_stage() {
  audit_.restart_deadlines();
  require(std::exchange(finish_stage_, {})());
}

void simulated_operator::hold_down(sim_node& node) {
  node.crash(unsynced::drawn);
  node.block_starts(true);
}

result<void> simulated_operator::release(sim_node& node) {
  node.block_starts(false);
  env_.start(node);
  return {};
}

void simulated_operator::expect_rejection(const sim_node& node, const result<void>& opened,
                                          const std::string& description) {
  if (opened) return audit_.unreported(node.name() + " can be " + description);
  audit_.reported(node, opened.error().code);
}

result<void> simulated_operator::begin(const wrong_config_fault& mistake, sim_node& node) {
  const bool is_alone = mistake.config == wrong_config_fault::kind::alone;
  const std::string description = is_alone ? "started without its cluster" : "started with another member's config";
  begin_stage(node, description, mistake.down, [this, &node] { return release(node); });
  hold_down(node);
  storage::directory_opener opener;
  if (!is_alone) opener.member = storage::member_description{.name = node.number() == 0 ? "n2" : "n1"};
  expect_rejection(node, storage::check_opening(node.directory_facts(), opener), description);
  return {};
}

result<void> simulated_operator::begin(const old_directory_fault& mistake, sim_node& node) {
  BV_ASSIGN(const auto copy, node.copy_directory());
  begin_stage(node, "a copy of the data directory is kept", mistake.age, [this, &node, copy, down = mistake.down] {
    begin_stage(node, "the old copy is put back", down, [this, &node] { return release(node); });
    hold_down(node);
    return node.roll_back(copy);
  });
  return {};
}

result<void> simulated_operator::begin(const missing_files_fault& mistake, sim_node& node) {
  const auto members = node.members();
  const bool is_replaceable = tolerates_one_failure(env_.what.where) && members && members->state.replicas >= 3;
  hold_down(node);
  BV_ASSIGN(const auto complete, node.disk().copy());
  static constexpr std::array names{"log/*.log", "log/", "cluster.json"};
  const auto description = std::string("started without ") + names.at(static_cast<std::size_t>(mistake.files));
  begin_stage(node, description, mistake.down, [this, &node, complete, is_replaceable]() -> result<void> {
    if (is_replaceable) return replace(node);
    tell(node, "the operator puts the files back");
    BV_TRY(node.disk().put_back(complete));
    return release(node);
  });
  if (mistake.files == missing_files_fault::kind::identity) {
    auto facts = node.directory_facts();
    const storage::directory_opener opener{.member = std::exchange(facts.member, std::nullopt)};
    expect_rejection(node, storage::check_opening(facts, opener), description);
    return {};
  }
  BV_TRY(node.disk().delete_log_files(mistake.files == missing_files_fault::kind::wal));
  auto remaining = read_durable_state(node.disk(), env_.what.where.shards);
  // A service manager tries again, so the first attempt must not have removed the evidence.
  if (!remaining) remaining = read_durable_state(node.disk(), env_.what.where.shards);
  if (!remaining) {
    audit_.reported(node, remaining.error().code);
    return {};
  }
  BV_TRY(node.disk().put_back(complete));
  BV_ASSIGN(const auto expected, read_durable_state(node.disk(), env_.what.where.shards));
  if (*remaining != expected) audit_.unreported(node.name() + " loses data when it is " + description);
  return {};
}

result<void> simulated_operator::begin(const wrong_clock_fault& mistake, sim_node& node) {
  const auto description = (mistake.at_boot ? "boots with its clock " : "clock is ") +
                           to_text(std::chrono::abs(mistake.ahead_by)) +
                           (mistake.ahead_by > duration::zero() ? " ahead" : " behind");
  begin_stage(node, description, mistake.lasts, [this, &node] {
    node.clock().set_error({});
    audit_.watch_clock(nullptr);
    return result<void>{};
  });
  if (mistake.at_boot) {
    hold_down(node);
    node.reboot();
  }
  node.clock().set_error(mistake.ahead_by);
  audit_.watch_clock(&node, !mistake.at_boot || tolerates_one_failure(env_.what.where));
  return mistake.at_boot ? release(node) : result<void>{};
}

result<void> simulated_operator::begin(const second_copy_fault& mistake, sim_node& node) {
  if (node.region()) {
    begin_stage(node, "a second copy is started", mistake.lasts, [] { return result<void>{}; });
    node.region()->start_second_copy(mistake.lasts);
    return {};
  }
  BV_ASSIGN(duplicate_, env_.simulated.start_duplicate(node));
  audit_.watch_duplicate(duplicate_);
  begin_stage(node, "a second copy runs as " + duplicate_->name(), mistake.lasts, [this, &node] {
    auto& duplicate = *std::exchange(duplicate_, nullptr);
    duplicate.crash(unsynced::lost);
    audit_.watch_duplicate(nullptr);
    return node.raised_alarms().expelled ? replace(node) : result<void>{};
  });
  return {};
}

}  // namespace bv::sim
