// What the checkers see of a region node.
#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "sim/observe/breach.hpp"
#include "sim/region/region_host.hpp"
#include "sim/region/region_pair.hpp"
#include "sim/world/batch_records.hpp"
#include "sim/world/sim_node_process.hpp"
#include "storage/batch.hpp"

namespace bv::sim {
namespace {

using runtime::region::role;

bytes read_applied_batch(storage::journal& journal, storage::shard_id shard, storage::log_index index) {
  if (index.value == 0) return {};
  auto page = journal.read(shard, index, 1);
  BV_ASSERT(page && !page->empty(), "a follower has applied a batch that it does not have");
  return std::move(page->front().data);
}

}  // namespace

void region_host::resume_observation() {
  for (const auto& promotion : prepared_.stored.record) {
    region_history::cut kept;
    kept.reserve(promotion.cut.size());
    for (const auto index : promotion.cut) kept.emplace_back(index);
    regions_.on_promotion({promotion.epoch, promotion.region, promotion.planned, kept, node_.around_.time.now()});
    if (is_follower() || promotion.epoch != prepared_.stored.epoch || promotion.epoch == observed_epoch_) continue;
    observed_epoch_ = promotion.epoch;
    for (storage::shard_id shard{0}; shard.value < options_.shards; ++shard.value)
      node_.seen_[shard.value] = kept[shard.value];
  }
  node_.around_.replicas = is_follower() ? nullptr : regions_.replicas_of(prepared_.stored.epoch, region());
  if (is_follower()) return node_.seen_.clear();
  applied_.assign(options_.shards, {});
}

std::uint64_t region_host::on_request(operation& request) {
  if (request.command.empty()) {
    request.stale = request.stale || prepared_.role != role::primary;
  } else if (is_follower() && node_.up()) {
    // Its events reach the log under the ID of their import, which `regions_converge` checks instead.
    const auto* const contract = find_contract(node_.process_->hosted.contracts(), request.entity.type());
    request.rolled_back = request.rolled_back || contract->find_command(request.command)->mergeable;
  }
  return prepared_.stored.epoch;
}

/// A follower's view includes the entity's pending events, so the primary's log may never have that version and state.
void region_host::on_view(operation& request) {
  if (!is_follower() || !node_.up() || process_.expired() || site().status().outbox_pending == 0) return;
  const auto* const contract = find_contract(node_.process_->hosted.contracts(), request.entity.type());
  if (contract != nullptr && std::ranges::any_of(contract->commands(), &schema::command_type::mergeable))
    request.rolled_back = true;
}

runtime::receipt_handler region_host::check_fence(runtime::receipt_handler respond) {
  if (is_follower() || (prepared_.role == role::primary && site().status().epoch <= prepared_.stored.epoch))
    return respond;
  return [this, respond = std::move(respond)](result<runtime::receipt> response) {
    if (response) regions_.around().report(breach::fence_holds, node_.name() + " accepts a command after its fence");
    respond(std::move(response));
  };
}

/// A replica may still store the batches of another leader, and those of its own earlier terms.
void region_host::on_written(storage::shard_id shard, bytes_view batch) {
  if (prepared_.role != role::fenced) return;
  const auto header = storage::batch_reader::open(batch);
  if (!header || header->record_count() == 0) return;
  if (const auto* const replicas = node_.around_.replicas) {
    const auto state = node_.process_->store.log->read_hard_state(shard);
    if (!state || state->term != header->term() || !replicas->leads(node_.id().value, shard, state->term)) return;
  }
  regions_.around().report(breach::fence_holds,
                           node_.name() + " is fenced, but writes records to shard " + std::to_string(shard.value));
}

bool region_host::on_committed(storage::shard_id shard, bytes_view batch, const std::vector<observed_record>& records) {
  return regions_.history().commit(prepared_.stored.epoch, shard, batch, records);
}

void region_host::after_turn() {
  if (!is_follower()) return;
  auto& store = node_.process_->store;
  bool changed = false;
  for (storage::shard_id shard{0}; shard.value < options_.shards && !changed; ++shard.value)
    changed = store.derived->through(shard) != applied_[shard.value];
  if (!changed || !node_.serving()) return;
  std::vector<bytes> last;
  last.reserve(options_.shards);
  for (storage::shard_id shard{0}; shard.value < options_.shards; ++shard.value) {
    applied_[shard.value] = store.derived->through(shard);
    last.push_back(read_applied_batch(*store.log, shard, applied_[shard.value]));
  }
  regions_.history().on_applied(node_.name(), last);
}

void region_host::check_log() const {
  if (!is_follower() || !is_current() || !node_.serving()) return;
  for (storage::shard_id shard{0}; shard.value < options_.shards; ++shard.value)
    for (storage::log_index index{1}; index <= applied_[shard.value]; index = index.next()) {
      if (regions_.history().contains(shard, read_applied_batch(*node_.process_->store.log, shard, index))) continue;
      regions_.around().report(breach::regions_converge, node_.name() + " differs from the primary in batch " +
                                                             std::to_string(index.value) + " of shard " +
                                                             std::to_string(shard.value));
      break;
    }
}

const bytes& region_host::committed(storage::shard_id shard, storage::log_index index) const {
  return regions_.history().latest().logs.at(shard.value).at(index.value - 1).data;
}

bool region_host::is_current() const {
  return prepared_.role != role::fenced && prepared_.stored.epoch == regions_.history().latest().epoch;
}

bool region_host::at_rest() const {
  if (regions_.operations().busy() || !node_.up() || node_.stopping() || local_disk_.writing()) return false;
  const auto& history = regions_.history();
  const bool replaced = prepared_.role == role::fenced && prepared_.stored.epoch < history.latest().epoch;
  if (!replaced && !is_current()) return false;
  if (is_follower() && !history.is_complete(applied_)) return false;
  const auto status = site().status();
  if (status.operation && status.operation->state == runtime::region::operation_state::running) return false;
  return status.self.role == prepared_.role && (replaced || status.outbox_pending == 0);
}

std::string region_host::describe_state() const {
  auto text = node_.name() + " is " + std::string(name_of(prepared_.role));
  if (!is_current()) text += " of epoch " + std::to_string(prepared_.stored.epoch);
  if (!node_.up() || node_.stopping()) return text + ", down or stopping";
  const auto status = site().status();
  if (is_follower()) text += ", " + std::string(to_string(status.self.follow_state));
  if (!status.self.follow_problem.code.empty()) text += ", " + status.self.follow_problem.message;
  if (is_follower() && !regions_.history().is_complete(applied_)) text += ", behind";
  if (status.outbox_pending > 0) text += ", " + std::to_string(status.outbox_pending) + " imports pending";
  if (status.operation && !status.operation->step.empty())
    text += ", " + status.operation->step + ": " + status.operation->detail;
  return text;
}

}  // namespace bv::sim
