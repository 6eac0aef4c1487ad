// The parts of a node that concern regions: its fence, its mirror, and the cuts for remote readers.
#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "runtime/node/node_parts.hpp"
#include "runtime/node/time_closer.hpp"
#include "runtime/order/stored_stamps.hpp"

namespace bv::runtime {
namespace {

constexpr duration cut_close_timeout = std::chrono::seconds{5};

result<mirror_cut> closed_mirror_cut(const stamp_tracker& stamps, storage::journal& journal,
                                     std::vector<storage::stored_cursor> cursors) {
  // In this order. If nothing is newer than the closed time, the journal need not be read.
  const auto closed = stamps.closed();
  auto cut = stamps.committed();
  if ((cut.time <= closed || mutated("cut-at-committed-ends")) && closed != end_of_time)
    cut = {.time = closed, .last = std::move(cut.last)};
  else
    cut = read_closed_cut(stamps, journal);
  if (cut.causal) return mirror_cut{std::move(cut), std::move(cursors)};
  return failure(error_kind::unavailable, "cluster_upgrading",
                 "no consistent cut is available until every node of the primary region is upgraded");
}

}  // namespace

void node::fence(const error& why) {
  BV_ASSERT(why.kind == error_kind::unavailable, "a saga would act on the rejections of a fence");
  if (!parts_->ways.fence(why)) return;
  for (const auto& shard : parts_->mailer.shards) caf::anon_send(shard, fence_shard{why});
}

mirror* node::mirrored() { return parts_->mirrored ? &*parts_->mirrored : nullptr; }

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
  // The cursors are read first: the effects of what they have passed are then committed, or in flight on this node.
  std::vector<storage::stored_cursor> found;
  const auto collect = [&found](storage::shard_id shard, const std::string& name, storage::event_offset offset) {
    found.push_back({name, shard, offset});
  };
  if (with_cursors)
    if (const auto read = deployments_of().announce(collect); !read) return done(failure(read.error()));
  auto finish = [this, found = std::move(found), done = std::move(done)](const result<void>& closed) mutable {
    done(closed.and_then([&] { return closed_mirror_cut(log.stamps(), *store.log, std::move(found)); }));
  };
  auto close = [this, finish = std::move(finish)](const result<void>& caught_up) mutable {
    if (!caught_up) return finish(caught_up);
    caf::anon_send(closer, close_committed{cut_close_timeout, std::move(finish), log.stamps().clock().latest()});
  };
  with_cursors ? level(cut_close_timeout, std::move(close)) : close({});
}

}  // namespace bv::runtime
