// Connects a node's feeds and calls to its links, its log and its actors (ADR 0064).
#include <algorithm>
#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <utility>

#include "base/threads/nonblocking.hpp"
#include "runtime/node/membership_keeper.hpp"
#include "runtime/node/node_parts.hpp"
#include "runtime/partial/remote_views.hpp"
#include "runtime/random.hpp"
#include "runtime/read_models/drop_read_model.hpp"
#include "storage/holdings/held_shards.hpp"

namespace bv::runtime {
namespace {

/// So that one long read does not delay all others.
constexpr std::size_t call_worker_count = 2;

void run_on(const caf::actor_addr& address, duration delay, std::function<void()> action) {
  const auto worker = caf::actor_cast<caf::actor>(address);
  if (!worker) return;
  if (delay > duration::zero()) return caf::delayed_anon_send(worker, delay, background_work{{}, std::move(action)});
  caf::anon_send(worker, background_work{{}, std::move(action)});
}

}  // namespace

shard_calls* node::calls() { return parts_->calls.get(); }

/// The mark is cleared last, so that the next start repeats what a crash has interrupted.
result<void> node::parts::discard_lost_feeds() {
  for (storage::shard_id shard{0}; shard.value < options.shards; shard = shard.next()) {
    BV_ASSIGN(const auto mark, store.log->read_cursor(storage::feed_diverged_cursor, shard));
    if (mark.value == 0) continue;
    options.notes({note_level::warning, "the read models are rebuilt, because the replicas of shard " +
                                            std::to_string(shard.value) + " have lost events"});
    for (const auto& rules : options.projections) BV_TRY(drop_read_model(*store.tables, rules->name()));
    BV_TRY(forget_membership(*store.tables));
    BV_TRY(store.derived->flush());
    store.log->write_cursor(storage::feed_stamp_cursor, shard, {});
    for (const auto name : {storage::feed_cursor, storage::feed_end_cursor})
      store.log->write_cursor(name, shard, storage::event_offset{1});
    store.log->write_cursor(storage::feed_diverged_cursor, shard, {});
  }
  return {};
}

void node::parts::connect_feeds() {
  const auto spawn_worker = [this] {
    return feed_workers.emplace_back(system.spawn<recovery_actor>(store, log, options.bounds)).address();
  };
  const auto feed_worker = spawn_worker();
  std::vector<caf::actor_addr> call_workers(call_worker_count);
  std::ranges::generate(call_workers, spawn_worker);
  // Timeouts must not wait behind a long read.
  const auto schedule_call = [feed_worker, call_workers, turn = std::make_shared<std::atomic<std::size_t>>()](
                                 duration delay, std::function<void()> action) {
    run_on(delay > duration::zero() ? feed_worker : call_workers[++*turn % call_workers.size()], delay,
           std::move(action));
  };
  calls = std::make_unique<call_exchange>(call_exchange::environment{
      .self = options.cluster->self.node,
      .holdings = log.holdings(),
      .send = std::bind_front(&shard_links::send, &*links),
      .replicas_of = std::bind_front(&shard_links::replicas_of, &*links),
      .schedule = schedule_call,
      .may_wait = [this] { return options.cluster->may_wait_for_peers && may_block() && !is_scheduler_thread(); },
      .first_number = derive_seed(options.seed, "calls")});
  feeds.emplace(feed_source::environment{.log = log,
                                         .holdings = log.holdings(),
                                         .is_usable = [this] { return !integrity.is_quarantined(); },
                                         .send = std::bind_front(&shard_links::send_unless_busy, &*links),
                                         .schedule = std::bind_front(run_on, feed_worker),
                                         .interval = std::bind_front(&parts::background_interval, this)});
  links->carry(*feeds, *calls);
  log.connect(*calls, derive_seed(options.seed, "filters"),
              [this](storage::shard_id shard, std::function<void()> action) {
                caf::anon_send(mailer.shards[shard.value], run_action{std::move(action)});
              });
  serve_stale_views(*calls, ways);
}

}  // namespace bv::runtime
