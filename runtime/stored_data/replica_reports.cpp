#include "runtime/stored_data/replica_reports.hpp"

#include <algorithm>

#include "base/schema/contract.hpp"
#include "runtime/stored_data/log_pages.hpp"

namespace bv::runtime {
namespace {

result<subscription_lag> report_lag(const replica_reports::environment& env, storage::shard_id shard) {
  subscription_lag lag;
  for (const auto& handler : env.handlers) {
    storage::event_offset searched;
    BV_TRY(add_subscription_lag(lag, *env.store.log, env.subscribed_log, *handler, shard, searched));
  }
  return lag;
}

result<deletions_page> report_deletions(const replica_reports::environment& env, storage::shard_id shard,
                                        storage::event_offset after, timestamp until) {
  std::vector<event_interest> deleting;
  for (const auto* const contract : env.erasable) {
    auto& interest = deleting.emplace_back(event_interest{contract->name()});
    for (const auto& event : contract->events())
      if (event.deletes) interest.ordinals.push_back(event.ordinal);
  }
  if (deleting.empty()) return deletions_page{after};
  BV_ASSIGN(const auto page, env.log.read_kept(shard, after, pass_page_bytes, deleting));
  const auto young = std::ranges::find_if(page.events, [until](const auto& event) { return event.at > until; });
  const bool has_deletions = young != page.events.begin();
  if (young == page.events.end()) return deletions_page{page.through, has_deletions, !page.at_end};
  return deletions_page{storage::event_offset{young->offset.value - 1}, has_deletions, false};
}

}  // namespace

void subscription_lag::add(const subscription_lag& other) {
  is_known = is_known && other.is_known;
  if (!other.oldest || (oldest && *oldest <= *other.oldest)) return;
  oldest = other.oldest;
  laggard = other.laggard;
}

result<void> add_subscription_lag(subscription_lag& lag, storage::journal& journal, event_log& log,
                                  const event_handler& handler, storage::shard_id shard,
                                  storage::event_offset& searched) {
  constexpr std::size_t searched_bytes_max = std::size_t{64} << 20;
  BV_ASSIGN(const auto cursor, journal.read_cursor(handler.name(), shard));
  const auto end = log.end(shard);
  BV_ASSIGN(const auto pending,
            find_selected(log, shard, std::max(cursor, searched), {handler.interests()}, searched_bytes_max));
  searched = pending.after;
  lag.add({pending.at || pending.after >= end, pending.at, handler.name()});
  return {};
}

replica_reports::replica_reports(const environment& env, shard_calls* calls)
    : lag(env.log, calls, "retention/lag",
          [env](storage::shard_id shard, const std::tuple<>&) { return report_lag(env, shard); }),
      deletions(env.log, calls, "retention/deletions", [env](storage::shard_id shard, const auto& request) {
        return report_deletions(env, shard, std::get<0>(request), std::get<1>(request));
      }) {}

}  // namespace bv::runtime
