#include "protocols/edge/redaction/retraction_index.hpp"

#include <algorithm>
#include <utility>

#include "runtime/shard_of.hpp"

namespace bv::edge {

retraction_index::retraction_index(std::shared_ptr<const runtime::projection_view> rows, runtime::event_log& log,
                                   std::span<const schema::aggregate_contract* const> contracts)
    : log_(log),
      rules_(contracts),
      table_(std::move(rows), "retracted fields", runtime::retractions_projection::revision_key, rules_.revision()),
      interests_(rules_.interests()),
      tails_(log.shard_count()) {}

/// It releases the lock while it may wait for another node. A page that is then applied twice has no further effect.
result<void> retraction_index::read_tail(storage::shard_id shard, shard_tail& tail,
                                         std::unique_lock<std::mutex>& lock) const {
  constexpr std::size_t page_size_bytes_max = std::size_t{256} << 10U;
  const auto end = log_.end(shard);
  if (tail.known >= end) return {};
  BV_TRY(table_.check_revision());
  if (!tail.rows.empty()) {
    BV_ASSIGN(const auto stored, table_.stored_cursor(shard));
    std::erase_if(tail.rows, [&](const auto& row) { return row.second.offset <= stored; });
  }
  BV_ASSIGN(tail.known, table_.position(shard, tail.known, end));
  while (tail.known < end) {
    const auto after = tail.known;
    if (!log_.holds(shard)) lock.unlock();
    BV_ASSIGN(const auto page, log_.read_kept(shard, after, page_size_bytes_max, interests_));
    if (!lock) lock.lock();
    for (const auto& event : page.events) {
      BV_ASSIGN(const auto rows, rules_.rows_of(event));
      for (const auto& [key, order] : rows) {
        auto& recent = tail.rows[key];
        recent = {std::max(recent.order, order), std::max(recent.offset, event.offset)};
      }
    }
    tail.known = std::max(tail.known, page.through);
  }
  return {};
}

/// The tail is read before the table, because a row leaves the tail only after it has reached the table.
result<std::optional<bytes>> retraction_index::order_at(storage::shard_id shard, const bytes& key) const {
  std::optional<bytes> recent;
  {
    auto& tail = tails_.at(shard.value);
    std::unique_lock lock(tail.mutex);
    BV_TRY(read_tail(shard, tail, lock));
    if (const auto found = tail.rows.find(key); found != tail.rows.end()) recent = found->second.order;
  }
  BV_ASSIGN(const auto stored, table_.rows().get(key));
  return std::max(recent, stored);
}

result<bool> retraction_index::is_retracted(const field_at& field, const schema::retraction& rule) const {
  using runtime::retractions_projection;
  const auto shard = runtime::shard_of(field.entity, log_.shard_count());
  BV_ASSIGN(const auto order, order_at(shard, retractions_projection::row_key(field.entity, rule, field.key)));
  if (order && (rule.permanent || retractions_projection::order_of(rule, field.order, field.version) < *order))
    return true;
  if (!field.contract.deletable()) return false;
  BV_ASSIGN(const auto deletion, order_at(shard, retractions_projection::deletion_key(field.entity)));
  return deletion.has_value();
}

}  // namespace bv::edge
