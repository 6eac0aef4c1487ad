#include "runtime/remote_log/reader.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "runtime/replicas/request_forwarder.hpp"

namespace bv::runtime::remote_log {
namespace {

error stream_lost(std::string why) { return {error_kind::unavailable, "log_stream_lost", std::move(why)}; }

error foreign_shards() {
  return {error_kind::invalid, "log_stream_invalid", "the source sent other shards than the stream has"};
}

}  // namespace

reader::reader(mirror& copy, std::vector<storage::shard_id> shards, std::uint64_t first_stream, host actor,
               listener events)
    : copy_(copy),
      shards_(std::move(shards)),
      host_(std::move(actor)),
      events_(std::move(events)),
      next_stream_(first_stream) {}

void reader::open(node_id source) {
  close();
  stream_ = {.source = source, .id = next_stream_++, .heard_at = host_.now()};
  stream_.granted_bytes = credit_bytes();
  frames::open request{.stream = stream_.id, .credit_bytes = stream_.granted_bytes, .clock_ns = stream_.heard_at.ns};
  const auto staged = copy_.positions();
  request.positions.reserve(shards_.size());
  for (const auto shard : shards_) {
    const auto& at = staged[shard.value];
    request.positions.push_back({shard.value, at.index.value, at.term.value, at.stamp.ns});
  }
  // If the frame is lost, the source responds to the next credit with Ended.
  host_.send(source, std::move(request));
}

void reader::close() {
  if (stream_.source.value != 0) host_.send(stream_.source, frames::close{stream_.id});
  stream_ = {};
}

void reader::end(const error& why) {
  const auto source = stream_.source;
  close();
  if (source.value != 0) events_.ended(source, why);
}

void reader::on_link_down(node_id peer) {
  if (peer == stream_.source) end(stream_lost("the link to the source was lost"));
}

void reader::on_frame(node_id from, const frames::ended& ended) {
  if (from == stream_.source && ended.stream == stream_.id) end(from_frame(ended.reason));
}

void reader::tick() {
  if (stream_.source.value == 0) return;
  if (host_.now() - stream_.heard_at >= silence_max) return end(stream_lost("the source does not respond"));
  send_credit();
}

std::uint64_t reader::credit_bytes() const {
  return std::max<std::uint64_t>(stream_.received_bytes + window_bytes, unflushed_bytes_) - unflushed_bytes_;
}

void reader::send_credit() {
  stream_.granted_bytes = credit_bytes();
  host_.send(stream_.source, frames::credit{stream_.id, stream_.granted_bytes, host_.now().ns});
}

void reader::on_frame(node_id from, frames::update update) {
  if (from != stream_.source) return;
  // Also for an earlier stream: this one's updates queue behind its window, which takes long on a slow link.
  stream_.heard_at = host_.now();
  if (update.stream != stream_.id) return;
  if (update.sequence != ++stream_.sequence) return end(stream_lost("a frame from the source was lost"));
  if (update.has_cut || !update.pages.empty()) stream_.accepted = true;
  for (auto& page : update.pages)
    if (const auto staged = stage(std::move(page)); !staged) return end(staged.error());
  if (!update.has_cut) return;
  if (const auto taken = take_cut(std::move(update.cut)); !taken) end(taken.error());
}

result<void> reader::stage(frames::page page) {
  const storage::shard_id shard{page.shard};
  if (!std::ranges::binary_search(shards_, shard)) return failure(foreign_shards());
  std::vector<shared_bytes> batches;
  batches.reserve(page.batches.size());
  std::size_t size_bytes = 0;
  for (auto& batch : page.batches)
    size_bytes += batches.emplace_back(std::make_shared<bytes>(std::move(batch)))->size();
  BV_TRY(copy_.stage(shard, std::move(batches), [this, post = host_.post, size_bytes](result<void> outcome) {
    post({}, [this, size_bytes, outcome = std::move(outcome)] { on_durable(size_bytes, outcome); });
  }));
  if (unflushed_bytes_ == 0) flushed_at_ = host_.now();
  unflushed_bytes_ += size_bytes;
  stream_.received_bytes += size_bytes;
  return {};
}

void reader::on_durable(std::size_t size_bytes, const result<void>& outcome) {
  unflushed_bytes_ -= size_bytes;
  flushed_at_ = host_.now();
  if (!outcome) return fail(outcome.error());
  if (stream_.source.value != 0 && credit_bytes() >= stream_.granted_bytes + update_bytes) send_credit();
}

result<void> reader::take_cut(frames::cut cut) {
  if (cut.last.size() != shards_.size()) return failure(foreign_shards());
  received_cut received{copy_.applied(), cut.has_as_of ? std::optional(timestamp{cut.as_of_ns}) : std::nullopt};
  received.cut.time = {cut.time_ns};
  received.cut.causal = true;
  for (std::size_t i = 0; i < shards_.size(); ++i) received.cut.last[shards_[i].value].value = cut.last[i];
  if (!cut.cursors.empty()) {
    auto cursors = std::make_shared<std::vector<storage::stored_cursor>>();
    cursors->reserve(cut.cursors.size());
    for (auto& cursor : cut.cursors)
      cursors->push_back(
          {std::move(cursor.subscription), storage::shard_id{cursor.shard}, storage::event_offset{cursor.offset}});
    stream_.cursors = std::move(cursors);
  }
  received.cursors = stream_.cursors;
  next_ = std::move(received);
  commit_next();
  return {};
}

void reader::commit_next() {
  if (committing_ || !next_ || fault_) return;
  auto next = *std::move(next_);
  next_.reset();
  const bool same_cursors = !next.cursors || (committed_ && committed_->cursors == next.cursors);
  if (same_cursors && committed_ && committed_->cut.time == next.cut.time && committed_->cut.last == next.cut.last) {
    as_of_ = std::max(as_of_, next.as_of);
    return;
  }
  committing_ = true;
  mirror_cut stored{next.cut};
  if (!same_cursors) stored.cursors = *next.cursors;
  copy_.commit(std::move(stored), [this, post = host_.post, next](result<void> outcome) {
    post({}, [this, next, outcome = std::move(outcome)] { on_committed(next, outcome); });
  });
}

void reader::on_committed(const received_cut& committed, const result<void>& outcome) {
  committing_ = false;
  if (outcome) {
    committed_ = committed;
    as_of_ = std::max(as_of_, committed.as_of);
  } else if (outcome.error().code == "mirror_out_of_order") {
    end(outcome.error());
  } else if (outcome.error().code != "mirror_cut_incomplete") {
    return fail(outcome.error());
  }
  commit_next();
  events_.progressed();
}

void reader::fail(const error& why) {
  if (fault_) return;
  fault_ = why;
  close();
  events_.progressed();
}

}  // namespace bv::runtime::remote_log
