#include "protocols/connector/outbound/lag.hpp"

#include <algorithm>

#include "protocols/connector/domain/contracts/bv_connectors.hpp"
#include "protocols/connector/domain/contracts/positions.hpp"

namespace bv::connector {

result<delivery_lag> lag_after(runtime::event_log& log, const runtime::log_cursor& cursor,
                               const runtime::event_selection& selection) {
  constexpr std::size_t searched_bytes_max = std::size_t{4} << 20;
  delivery_lag lag;
  if (selection.interests.empty()) return lag;
  for (storage::shard_id shard{0}; shard.value < log.shard_count(); ++shard.value) {
    const auto end = log.end(shard);
    const auto after = cursor.offsets[shard.value];
    auto found = find_selected(log, shard, after, selection, searched_bytes_max);
    if (runtime::is_deferred(found)) found = runtime::selection_start{after, std::nullopt};
    BV_ASSIGN(const auto start, std::move(found));
    lag.events += end.value - std::min(end.value, start.after.value);
    if (start.at && (lag.oldest_at == timestamp{} || *start.at < lag.oldest_at)) lag.oldest_at = *start.at;
  }
  return lag;
}

std::shared_ptr<const runtime::query_handler> with_lag(std::shared_ptr<const runtime::query_handler> list,
                                                       runtime::event_log& log) {
  const auto lag_of = [&log](const connectors::bv_connectors::bv_connector_row& row) -> result<delivery_lag> {
    if (row.cursor.empty()) return delivery_lag{};
    BV_ASSIGN(const auto cursor, runtime::resume_cursor(log, row.cursor));
    return lag_after(log, cursor, connectors::connector::selection_of(row.declaration));
  };
  return std::make_shared<list_with_lag<connectors::bv_connectors::bv_connector_list>>(std::move(list), lag_of);
}

}  // namespace bv::connector
