// What a round of retention does about the shards that the node does not hold. Their logs need nothing, but the global
// read models have rows of their deleted entities and expired runs, and their subscriptions limit which runs expire.
#include <algorithm>
#include <utility>

#include "runtime/log/gathering.hpp"
#include "runtime/node/retention_runner.hpp"

namespace bv::runtime {
namespace {

/// Up to this offset, no deleted entity has left anything in this node's files.
constexpr std::string_view scrubbed_cursor = "retention/remote/scrubbed";
/// Up to this batch, the read models have removed the expired runs.
constexpr std::string_view removed_runs_cursor = "retention/remote/runs";

}  // namespace

template <class Response>
std::function<void(result<Response>)> retention_runner::on_response(std::function<void(const Response&)> then) {
  return [this, weak = address(), then = std::move(then)](const result<Response>& response) {
    const auto self = caf::actor_cast<caf::actor>(weak);
    if (!self) return;
    caf::anon_send(self, run_action{[this, then, response] {
                     if (response) return then(*response);
                     response.error().kind == error_kind::unavailable ? next() : stumble(response.error());
                   }});
  };
}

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

void retention_runner::begin_remote_place() {
  const auto& current = places_[at_];
  const auto cursor = [&](std::string_view name) { return around_.store.log->read_cursor(name, current.shard); };
  if (current.does == task::erasure) {
    const auto scrubbed = cursor(scrubbed_cursor);
    return scrubbed ? find_remote_deletions(*scrubbed, false) : stumble(scrubbed.error());
  }
  if (current.does != task::run_rows || around_.global_run_read_models.empty()) return next();
  const auto removed = cursor(removed_runs_cursor);
  if (!removed) return stumble(removed.error());
  // Rows can be removed only after the read models have applied the events that add them.
  const auto on_current =
      on_response<bool>([this, index = storage::log_index{removed->value}](const bool&) { list_remote_runs(index); });
  around_.entities.when_current(
      {}, [on_current](const result<void>& level) { on_current(level.map([] { return true; })); });
}

void retention_runner::find_remote_deletions(storage::event_offset after, bool has_deletions) {
  const auto shard = places_[at_].shard;
  const auto on_page = [this, shard, after, has_deletions](const deletions_page& page) {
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
                            on_response<deletions_page>(on_page));
}

void retention_runner::finish_remote_deletions() {
  for (const auto& [shard, through] : remote_deletions_)
    around_.store.log->write_cursor(scrubbed_cursor, shard, through);
}

/// If the replica has dropped runs that this node never heard of, only a rebuild removes their rows.
void retention_runner::list_remote_runs(storage::log_index removed) {
  const auto shard = places_[at_].shard;
  const auto on_page = [this, shard, removed](const expired_runs_page& page) {
    has_missed_runs_ = has_missed_runs_ || page.dropped > removed;
    remove_run_rows(page.runs, around_.global_run_read_models, [this, shard, removed, page] {
      if (page.through > removed)
        around_.store.log->write_cursor(removed_runs_cursor, shard, storage::event_offset{page.through.value});
      if (!page.more) return follow_remote_drops();
      later(between_pages, [this, through = page.through] { list_remote_runs(through); });
    });
  };
  reports_->expired_runs.start(shard, removed, on_response<expired_runs_page>(on_page));
}

/// A crash or a rebuild can bring rows back for as long as the replica has the records. So they are removed again when
/// it drops the records, and the runs must be known before that.
void retention_runner::follow_remote_drops() {
  constexpr std::size_t pages_max = 16;
  const auto& current = places_[at_];
  const auto on_page = [this](const expired_runs_page& page) {
    auto& known = places_[at_].next_dropped;
    std::vector<expired_run> runs;
    while (!known.empty() && known.front().dropped < page.dropped) {
      auto& oldest = known.front();
      runs.insert(runs.end(), oldest.runs.begin(), oldest.runs.end());
      oldest.dropped = page.dropped;
      if (oldest.through <= page.dropped) known.pop_front();
    }
    const bool is_new = page.through > (known.empty() ? page.dropped : known.back().through);
    const bool has_room = known.size() < pages_max;
    if (is_new && has_room) known.push_back(page);
    remove_run_rows(runs, around_.global_run_read_models, [this, more = page.more && has_room] {
      more ? later(between_pages, [this] { follow_remote_drops(); }) : next();
    });
  };
  const auto after = current.next_dropped.empty() ? storage::log_index{} : current.next_dropped.back().through;
  reports_->expired_runs.start(current.shard, after, on_response<expired_runs_page>(on_page));
}

}  // namespace bv::runtime
