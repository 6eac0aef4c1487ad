// A range record stands for any number of entries (storage/compaction/ranges.hpp), but libraft needs a label for each
// index. A follower therefore stores a request with range records itself, and then restarts the algorithm on the longer
// log, as a new process would. Everything up to a range record is committed, so the restart reads only what follows it.
//
// Until the request is durable, the follower takes no part. It keeps the next few append requests, so that a feed
// continues without a timeout.
#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "base/probes/probe.hpp"
#include "runtime/replication/raft_group.hpp"

namespace bv::replication {
namespace {

using storage::log_index;

/// More than the window of a feed.
constexpr std::size_t deferred_requests_max = 16;

append_request heartbeat_after(const append_request& request, log_index index, storage::term_number term) {
  return {request.term, index.value, term.value, std::min(request.committed, index.value), {}};
}

}  // namespace

/// The first index after `previous` that this log lacks, or has with another term.
log_index raft_group::first_difference(log_index previous, const std::vector<entry>& entries) const {
  auto index = std::max(previous, told_.committed).next();
  for (const auto& offered : entries)
    for (; index <= offered.index; index = index.next())
      if (const auto own = digest_.at(index); !own || (own->term != offered.term && !mutated("range-keeps-conflict")))
        return index;
  return index;
}

bool raft_group::receive_ranges(server_id from, const append_request& request, std::vector<entry> entries) {
  const log_index previous{request.previous_index};
  const storage::term_number previous_term{request.previous_term};
  // The algorithm adopts the term, or rejects the request.
  consensus_->receive(from, heartbeat_after(request, previous, previous_term), {});
  settle();
  if (!working()) return false;
  const auto now = consensus_->view();
  const auto own = digest_.at(previous);
  const bool matches = previous <= told_.committed || (own && own->term == previous_term);
  if (!matches || now.is != standing::follower || now.term.value != request.term) return false;

  const auto confirmation = heartbeat_after(request, entries.back().index, entries.back().term);
  const auto first = first_difference(previous, entries);
  std::erase_if(entries, [first](const entry& offered) { return offered.index < first; });
  if (entries.empty()) {
    consensus_->receive(from, confirmation, {});
    return true;
  }
  const auto next = storage::batch_reader::open(*entries.front().data);
  if (first <= last_final() || (first > now.last && !next->follows(now.last, next_offset_))) {
    around_.listener.on_conflict(std::min(first, now.last));
    return false;
  }
  reach_probe("range_received", {shard_.value});
  if (first <= now.last) truncate(first);
  for (const auto& offered : entries) digest_.append(*offered.data);
  phase_ = phase::storing_ranges;
  deferred_.push_back({shard_.value, from.value, self_.value, confirmation});
  check(writer_.append(std::move(entries), 0));
  return false;
}

void raft_group::defer(message what) {
  const auto* const request = std::get_if<append_request>(&what.body);
  if (request && !request->entries.empty() && deferred_.size() < deferred_requests_max)
    deferred_.push_back(std::move(what));
}

result<void> raft_group::restart_after_ranges() {
  BV_ASSIGN(auto from, read_log_start(around_.log, shard_));
  disown(from.point);
  next_offset_ = from.next_offset;
  cache_ = {};
  for (auto& uncommitted : from.tail) cache_.add(std::move(uncommitted));
  consensus_.reset();  // it calls back while it is destroyed, and nothing is sent in this phase
  consensus_ = make_libraft(self_, options_.consensus, *this);
  phase_ = phase::running;
  BV_TRY(consensus_->start(from.point));
  for (auto& what : std::exchange(deferred_, {})) receive(std::move(what));
  return {};
}

}  // namespace bv::replication
