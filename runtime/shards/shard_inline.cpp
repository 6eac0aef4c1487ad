// Which of a shard's work an I/O thread may run (ADR 0048).
//
// Deciding runs the rules of one type. Sealing and committing reach the entities of the batches in the pipeline: their
// companions, timers and waiting reads. So both are brief if only brief types are involved. An entity that is not in
// memory is recovered by another actor, as always.
//
// A decision that needs a row from the disk is abandoned before it has changed anything. Nothing is brief while it is
// postponed, and a worker repeats it before the next message, so commands keep their order.
#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/threads/nonblocking.hpp"
#include "runtime/shards/shard.hpp"

namespace bv::runtime {
namespace {

constexpr std::size_t brief_command_size_bytes_max = std::size_t{8} << 10;
constexpr std::size_t brief_batch_size_bytes_max = std::size_t{32} << 10;
constexpr std::size_t brief_batch_receipts_max = 64;

}  // namespace

bool shard::commits_briefly() const {
  if (postponed_ || stopping_ || around_.store.derived->is_backlogged(id_)) return false;
  const auto is_brief = [this](const touched_entity& touched) {
    const auto& who = *touched.who;
    return who.type != nullptr && who.type->is_brief() && !awaited_.contains(who.key);
  };
  return pipeline_.all_of([&](const pipelined_batch& batch, std::size_t size_bytes) {
    return size_bytes <= brief_batch_size_bytes_max && batch.receipts.size() <= brief_batch_receipts_max &&
           batch.views.empty() && std::ranges::all_of(batch.touched, is_brief);
  });
}

bool shard::decides_briefly(std::string_view type, std::size_t command_size_bytes) const {
  const auto rules = around_.types.find(type);
  return rules != around_.types.end() && rules->second->is_brief() &&
         command_size_bytes <= brief_command_size_bytes_max && commits_briefly();
}

/// Any other exception of the rules is also repeated, and the worker reports it.
bool shard::needs_worker(const entity& who, const error& why) {
  return !may_block() && why.kind == error_kind::internal && !who.state->half_evolved;
}

void shard::postpone(admitted_command command) {
  BV_ASSERT(!postponed_, "a command was decided while another was postponed");
  postponed_ = std::move(command);
  around_.host.post([] {});  // the actor must not become idle
}

void shard::decide_postponed() {
  if (!postponed_) return;
  auto command = *std::exchange(postponed_, std::nullopt);
  if (auto* const who = live_.find(command.request.entity)) return execute(*who, std::move(command));
  const auto key = command.request.entity;
  stash(key, std::move(command));
}

}  // namespace bv::runtime
