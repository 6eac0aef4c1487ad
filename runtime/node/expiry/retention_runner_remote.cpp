// What a round of retention does about the shards that the node does not hold. Their logs need nothing, but the global
// read models have rows of their deleted entities, and their subscriptions limit which saga runs expire.
#include <algorithm>
#include <utility>

#include "runtime/log/gathering.hpp"
#include "runtime/node/retention_runner.hpp"

namespace bv::runtime {
namespace {

/// Up to this offset, no deleted entity has left anything in this node's files.
constexpr std::string_view scrubbed_cursor = "retention/remote/scrubbed";

}  // namespace

void retention_runner::watch_departures() {
  reports_.emplace(replica_reports::environment{around_.store, around_.log, *around_.subscribed_log, around_.handlers,
                                                around_.erasable},
                   around_.calls);
  following_ = around_.log.follow([&log = around_.log, left = has_left_](storage::shard_id shard, const event_kinds&) {
    if (!log.holds(shard)) (*left)[shard.value] = true;
  });
}

bool retention_runner::holds(storage::shard_id shard) const {
  return is_held_[shard.value] && !(*has_left_)[shard.value] && around_.log.holds(shard);
}

void retention_runner::note_held_shards() {
  remote_deletions_.clear();
  for (storage::shard_id shard{0}; shard.value < shard_count_; shard = shard.next()) {
    const bool has_left = (*has_left_)[shard.value].exchange(false);
    const bool was_held = is_held_[shard.value];
    is_held_[shard.value] = around_.log.holds(shard);
    if (was_held == is_held_[shard.value] && !(was_held && has_left)) continue;
    for (auto& one : places_)
      if (one.shard == shard) one = {shard, one.rule, one.does != task::rule || !one.rule.built_in, {}, one.does};
    searched_.clear();
  }
}

void retention_runner::gather_remote_lag() {
  remote_lag_ = {};
  const auto count = static_cast<std::size_t>(std::ranges::count(is_held_, false));
  if (count == 0 || !run_rule_ || !is_steady_) return begin_holds();
  const auto all = std::make_shared<gathering>(count, [this](const result<void>&) { begin_holds(); });
  const auto add = [this, all, weak = address()](const result<subscription_lag>& lag) {
    if (const auto self = caf::actor_cast<caf::actor>(weak))
      caf::anon_send(self, run_action{[this, all, lag] {
                       remote_lag_.add(lag.value_or(subscription_lag{.is_known = false}));
                       all->done({});
                     }});
  };
  for (storage::shard_id shard{0}; shard.value < shard_count_; shard = shard.next())
    if (!is_held_[shard.value]) reports_->lag.start(shard, {}, add);
}

void retention_runner::begin_remote_erasure() {
  const auto scrubbed = around_.store.log->read_cursor(scrubbed_cursor, places_[at_].shard);
  scrubbed ? find_remote_deletions(*scrubbed, false) : stumble(scrubbed.error());
}

void retention_runner::find_remote_deletions(storage::event_offset after, bool has_deletions) {
  const auto shard = places_[at_].shard;
  const auto on_page = [this, shard, after, has_deletions](const result<deletions_page>& response) {
    if (!response) return response.error().kind == error_kind::unavailable ? next() : stumble(response.error());
    const auto& page = *response;
    const bool found = has_deletions || page.has_deletions;
    if (!found && page.through > after) around_.store.log->write_cursor(scrubbed_cursor, shard, page.through);
    if (page.more) return later(between_pages, [this, page, found] { find_remote_deletions(page.through, found); });
    if (found) {
      around_.log.forget_feed(shard);
      remote_deletions_.emplace_back(shard, page.through);
    }
    next();
  };
  if (!is_erasure_due()) return next();
  reports_->deletions.start(shard, {after, around_.time.now() - around_.wanted.way_back},
                            [on_page, weak = address()](const result<deletions_page>& response) {
                              if (const auto self = caf::actor_cast<caf::actor>(weak))
                                caf::anon_send(self, run_action{[on_page, response] { on_page(response); }});
                            });
}

void retention_runner::finish_remote_deletions() {
  for (const auto& [shard, through] : remote_deletions_)
    around_.store.log->write_cursor(scrubbed_cursor, shard, through);
}

}  // namespace bv::runtime
