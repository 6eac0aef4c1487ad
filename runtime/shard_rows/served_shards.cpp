#include "runtime/shard_rows/served_shards.hpp"

#include <limits>
#include <utility>

#include "runtime/cluster/membership.hpp"
#include "runtime/shard_rows/gathered_view.hpp"
#include "runtime/shard_rows/row_service.hpp"

namespace bv::runtime {

served_shards::served_shards(const projection& rules, const event_log& log, shard_calls* calls, membership* members)
    : rules_(rules),
      layout_(rules.per_shard()),
      log_(log),
      calls_(calls),
      members_(members),
      unread_(std::make_shared<std::vector<std::atomic<bool>>>(log.shard_count())) {}

bool served_shards::is_partial() const {
  if (members_ == nullptr) return false;
  if (members_->now()->state.partial) return true;
  for (storage::shard_id shard{0}; shard.value < log_.shard_count(); shard = shard.next())
    if (!log_.holds(shard)) return true;
  return false;
}

std::function<bool(storage::shard_id)> served_shards::ignored_shards() const {
  if (!layout_ || members_ == nullptr) return {};
  return [unread = unread_, &log = log_](storage::shard_id shard) {
    return (*unread)[shard.value].load() && !log.holds(shard);
  };
}

/// A global read model responds too, because the code of another node may declare it per shard.
void served_shards::start(const std::shared_ptr<served_projection>& served, const std::function<void()>& wake) {
  if (layout_ && members_ != nullptr) members_->follow([wake](const membership::view_ptr&) { wake(); });
  if (calls_ != nullptr)
    calls_->serve(row_service_name(rules_.name()), make_row_service(served, layout_.value_or(per_shard_rows{}), log_));
}

void served_shards::serve(served_projection& served, const std::shared_ptr<storage::table>& table,
                          const table_shards* shards) {
  const auto previous = std::exchange(view_, nullptr);
  if (shards != nullptr) {
    version_ = shards->version();
    view_ = std::make_shared<const gathered_view>(
        gathered_view::environment{rules_.name(), layout_.value_or(per_shard_rows{}), served, log_, calls_, members_},
        table, shards->all(table_shards::state::ready), previous.get());
  }
  served.serve(table, view_);
}

void served_shards::publish(served_projection& served, const log_cursor& cursors, const table_shards* shards,
                            bool may_ignore) {
  if (shards == nullptr) return served.positions()->set_cursors(cursors);
  auto positions = cursors;
  for (std::size_t i = 0; i < positions.offsets.size(); ++i) {
    if (!shards->has_rows_of(i)) positions.offsets[i].value = std::numeric_limits<std::uint64_t>::max();
    (*unread_)[i] = may_ignore && !shards->has_rows_of(i);
  }
  served.positions()->set_cursors(positions);
}

}  // namespace bv::runtime
