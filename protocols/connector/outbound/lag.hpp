// Lag is computed from a stored cursor and this node's log. That is correct on every node and needs no report, also
// while a receiver is paused or down.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "runtime/log/event_log.hpp"
#include "runtime/partial/deferred_reads.hpp"
#include "runtime/query.hpp"

namespace bv::connector {

struct delivery_lag {
  std::uint64_t events = 0;  ///< of any type, from each shard's first selected event on
  timestamp oldest_at = {};  ///< of those first events; 0 if none was found
};

/// Searches a bounded part of each shard after the cursor, and counts the rest as lag. A shard that cannot be reached
/// is not searched.
result<delivery_lag> lag_after(runtime::event_log& log, const runtime::log_cursor& cursor,
                               const runtime::event_selection& selection);

/// Adds the lag to the `items` of a query's response.
template <class Page>
class list_with_lag final : public runtime::query_handler {
 public:
  using lag_function = std::function<result<delivery_lag>(const typename decltype(Page::items)::value_type&)>;

  list_with_lag(std::shared_ptr<const runtime::query_handler> list, lag_function lag_of)
      : list_(std::move(list)), lag_of_(std::move(lag_of)) {}

  const schema::query_contract& contract() const override { return list_->contract(); }

  result<bytes> answer(bytes_view parameters, const runtime::asking& from, std::string_view tenant) const override {
    BV_ASSIGN(const auto response, list_->answer(parameters, from, tenant));
    Page page;
    BV_TRY(decode(response, page));
    for (auto& row : page.items) {
      // A row whose lag is unknown must not hide the others. If the cause persists, its delivery fails and reports it.
      const auto found = lag_of_(row);
      if (runtime::is_deferred(found)) return failure(found.error());
      const auto lag = found.value_or(delivery_lag{});
      row.lag_events = lag.events;
      row.oldest_pending_at = lag.oldest_at;
    }
    return encode(page);
  }

 private:
  const std::shared_ptr<const runtime::query_handler> list_;
  const lag_function lag_of_;
};

/// The query ListBvConnectors, with the lag of each outgoing connector. `log` must outlive it.
std::shared_ptr<const runtime::query_handler> with_lag(std::shared_ptr<const runtime::query_handler> list,
                                                       runtime::event_log& log);

}  // namespace bv::connector
