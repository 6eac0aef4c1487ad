#include "protocols/connector/outbound/lag.hpp"

#include <algorithm>

#include "actors/domains/connectors/contracts/bv_connectors.hpp"
#include "actors/domains/connectors/contracts/positions.hpp"

namespace bv::connector {
namespace {

result<void> add_lag(connectors::bv_connectors::bv_connector_row& row, runtime::event_log& log) {
  constexpr std::size_t searched_bytes_max = std::size_t{4} << 20;
  if (row.cursor.empty() || row.declaration.subscriptions.empty()) return {};
  const auto selection = connectors::connector::selection_of(row.declaration);
  BV_ASSIGN(const auto cursor, runtime::resume_cursor(log, row.cursor));
  for (storage::shard_id shard{0}; shard.value < log.shard_count(); ++shard.value) {
    const auto end = log.end(shard);
    BV_ASSIGN(const auto start, find_selected(log, shard, cursor.offsets[shard.value], selection, searched_bytes_max));
    row.lag_events += end.value - std::min(end.value, start.after.value);
    if (start.at && (row.oldest_pending_at == timestamp{} || *start.at < row.oldest_pending_at))
      row.oldest_pending_at = *start.at;
  }
  return {};
}

class list_with_lag final : public runtime::query_handler {
 public:
  list_with_lag(std::shared_ptr<const runtime::query_handler> list, runtime::event_log& log)
      : list_(std::move(list)), log_(log) {}

  const schema::query_contract& contract() const override { return list_->contract(); }

  result<bytes> answer(bytes_view parameters, const runtime::asking& from, std::string_view tenant) const override {
    BV_ASSIGN(const auto response, list_->answer(parameters, from, tenant));
    connectors::bv_connectors::bv_connector_list list;
    BV_TRY(decode(response, list));
    // A row whose lag is unknown must not hide the others. If the cause persists, it is that connector's problem.
    for (auto& row : list.items) static_cast<void>(add_lag(row, log_));
    return encode(list);
  }

 private:
  const std::shared_ptr<const runtime::query_handler> list_;
  runtime::event_log& log_;
};

}  // namespace

std::shared_ptr<const runtime::query_handler> with_lag(std::shared_ptr<const runtime::query_handler> list,
                                                       runtime::event_log& log) {
  return std::make_shared<list_with_lag>(std::move(list), log);
}

}  // namespace bv::connector
