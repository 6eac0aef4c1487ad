#include "protocols/webhook/lag.hpp"

#include "protocols/connector/domain/contracts/positions.hpp"
#include "protocols/connector/outbound/lag.hpp"
#include "protocols/webhook/courier/courier.hpp"
#include "protocols/webhook/domain/contracts/endpoints.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::webhook {
namespace {

/// The stored cursor has passed the events that await a retry, and these are all that a failing receiver lacks at first.
result<runtime::log_cursor> before_undelivered(const webhooks::endpoints::webhook_row& row, runtime::event_log& log) {
  BV_ASSIGN(auto cursor, runtime::parse_cursor(row.live.cursor, log.shard_count()));
  const auto tenant_prefix = row.tenant + "/";
  for (const auto& retry : row.live.retries) {
    BV_ASSIGN(const auto entity, entity_key::parse(tenant_prefix + retry.entity));
    const auto events = log.history(entity, retry.version - 1, 1);  // retention may have dropped it
    if (runtime::is_deferred(events)) return failure(events.error());
    if (events && !events->empty())
      connectors::connector::move_before(cursor, {events->front().shard, events->front().offset});
  }
  return cursor;
}

}  // namespace

std::shared_ptr<const runtime::query_handler> with_lag(std::shared_ptr<const runtime::query_handler> list,
                                                       runtime::event_log& log, const edge::contract_book& contracts) {
  const auto lag_of = [&log,
                       &contracts](const webhooks::endpoints::webhook_row& row) -> result<connector::delivery_lag> {
    if (row.live.cursor.empty()) return connector::delivery_lag{};
    BV_ASSIGN(const auto cursor, before_undelivered(row, log));
    return connector::lag_after(log, cursor, {interests_of(row.events, row.hears, contracts), row.tenant});
  };
  return std::make_shared<connector::list_with_lag<webhooks::endpoints::webhooks_page>>(std::move(list), lag_of);
}

}  // namespace bv::webhook
