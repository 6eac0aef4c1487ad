// The parts of a node that concern regions: its fence, its mirror, and the cuts for remote readers.
#include <algorithm>
#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "runtime/mirror/replica_calls.hpp"
#include "runtime/node/node_parts.hpp"
#include "runtime/node/time_closer.hpp"
#include "runtime/order/stored_stamps.hpp"

namespace bv::runtime {
namespace {

constexpr duration cut_close_timeout = std::chrono::seconds{5};

using cursor_list = std::vector<storage::stored_cursor>;

void closed_mirror_cut(const stamp_tracker& stamps, node_source& log, cursor_list cursors,
                       std::function<void(result<mirror_cut>)> done) {
  auto finish = [&log, cursors = std::move(cursors), done = std::move(done)](result<log_cut> cut) mutable {
    if (!cut) return done(failure(cut.error()));
    log.add_control_batches(*cut);
    if (cut->causal) return done(mirror_cut{*std::move(cut), std::move(cursors)});
    done(failure(error_kind::unavailable, "cluster_upgrading",
                 "no consistent cut is available until every node of the primary region is upgraded"));
  };
  // In this order. If nothing is newer than the closed time, the journal need not be read.
  const auto closed = stamps.closed();
  auto cut = stamps.committed();
  if ((cut.time <= closed || mutated("cut-at-committed-ends")) && closed != end_of_time)
    return finish(log_cut{.time = closed, .last = std::move(cut.last)});
  log.closed_cut(std::move(finish));
}

}  // namespace

void node::fence(const error& why) {
  BV_ASSERT(why.kind == error_kind::unavailable, "a saga would act on the rejections of a fence");
  if (!parts_->ways.fence(why)) return;
  for (const auto& shard : parts_->mailer.shards) caf::anon_send(shard, fence_shard{why});
}

mirror* node::mirrored() { return parts_->mirrored ? &*parts_->mirrored : nullptr; }

log_cut node::closed_cut() const {
  if (parts_->mirrored) return parts_->mirrored->applied();
  const auto& stamps = parts_->log.stamps();
  const auto elsewhere = parts_->source.shards_not_held();
  auto cut = read_closed_cut(stamps, *parts_->store.log, elsewhere);
  if (!elsewhere.empty() && stamps.committed().time > cut.time) cut.causal = false;
  return cut;
}

log_source& node::source() { return parts_->source; }

void node::parts::spawn_mirror() {
  BV_ASSERT(!options.cluster, "a mirror is not a member of a cluster");
  mirror_worker = system.spawn<recovery_actor>(store, log, options.bounds);
  const auto schedule = [worker = mirror_worker](duration delay, std::function<void()> action) {
    if (delay > duration::zero()) return caf::delayed_anon_send(worker, delay, background_work{{}, std::move(action)});
    caf::anon_send(worker, background_work{{}, std::move(action)});
  };
  const auto on_term = [this](storage::term_number term) { log.observe_epoch(storage::epoch_of(term)); };
  auto& spawned = mirrored.emplace(log_mirror::environment{
      {store, log, log, log.stamps(), types, options.bounds, on_term}, *options.mirror, options.notes, schedule});
  ways.serve_stale_views([&spawned] { return spawned.readable(); });
}

void node::parts::close_cut(bool with_cursors, std::function<void(result<mirror_cut>)> done) {
  if (stopping) return done(failure(error_kind::unavailable, "stopping", "the node is stopping"));
  if (const auto usable = integrity.check(); !usable) return done(failure(usable.error()));
  if (mirrored) {
    auto applied = with_cursors ? mirrored->applied_with_cursors() : mirror_cut{mirrored->applied()};
    if (applied.cut.causal) return done(std::move(applied));
    return done(failure(error_kind::unavailable, "region_catching_up", "this node has no complete cut yet"));
  }
  auto close = [this, with_cursors, done = std::move(done)](result<cursor_list> found) mutable {
    if (!found) return done(failure(found.error()));
    auto finish = [this, found = *std::move(found), done = std::move(done)](const result<void>& closed) mutable {
      if (!closed) return done(failure(closed.error()));
      closed_mirror_cut(log.stamps(), source, std::move(found), std::move(done));
    };
    auto request = [this, finish = std::move(finish)](const result<void>& caught_up) mutable {
      if (!caught_up) return finish(caught_up);
      caf::anon_send(closer, close_committed{cut_close_timeout, std::move(finish), log.stamps().clock().latest()});
    };
    with_cursors ? level(cut_close_timeout, std::move(request)) : request({});
  };
  // The cursors are read first: the effects of what they have passed are then committed, or in flight on this node.
  with_cursors ? read_cursors(std::move(close)) : close(cursor_list{});
}

void node::parts::read_cursors(std::function<void(result<cursor_list>)> done) {
  const auto elsewhere = source.shards_not_held();
  cursor_list local;
  // Every node has the deployment times of every shard.
  const auto collect = [&](storage::shard_id shard, const std::string& name, storage::event_offset offset) {
    if (name.starts_with(deployment_cursor_prefix) || !std::ranges::binary_search(elsewhere, shard))
      local.push_back({name, shard, offset});
  };
  if (const auto read = deployments_of().announce(collect); !read) return done(failure(read.error()));
  if (elsewhere.empty()) return done(std::move(local));
  std::vector<std::string> names;
  for (const auto& handler : options.handlers) {
    if (handler->optional_types()) names.push_back(optional_cursor(*handler));
    names.push_back(handler->name());
  }
  replica_calls::read_cursors(*calls, names, elsewhere,
                              [local = std::move(local), done = std::move(done)](result<cursor_list> all) {
                                if (all) {
                                  std::erase_if(*all, [](const auto& cursor) { return cursor.offset.value == 0; });
                                  all->insert(all->end(), local.begin(), local.end());
                                }
                                done(std::move(all));
                              });
}

}  // namespace bv::runtime
