#include "runtime/remote_log/source.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "runtime/replicas/request_forwarder.hpp"
#include "storage/batch.hpp"

namespace bv::runtime::remote_log {
namespace {

error stream_unknown() {
  return {error_kind::unavailable, "log_stream_lost", "the source no longer has this stream of the log"};
}

error differs_at(storage::shard_id shard, storage::log_index index, std::string_view how) {
  return {error_kind::conflict, std::string(history_differs),
          "batch " + std::to_string(index.value) + " of shard " + std::to_string(shard.value) + " " + std::string(how) +
              ", so the two logs have different histories. On the follower, run `bv region rejoin --reseed` if the "
              "primary has the right data, or `bv region promote --force` if the follower has"};
}

result<void> compare_positions(storage::shard_id shard, const log_position& ours, const log_position& theirs) {
  const bool is_within_range = ours.index > theirs.index && ours.term == theirs.term && ours.stamp >= theirs.stamp;
  if (ours == theirs || is_within_range) return {};
  return failure(differs_at(shard, theirs.index, "has another term or stamp at the source"));
}

bool names_shards_in_order(const std::vector<frames::position>& positions, std::uint16_t shard_count) {
  return !positions.empty() && positions.back().shard < shard_count &&
         std::ranges::adjacent_find(positions, std::greater_equal{}, &frames::position::shard) == positions.end();
}

}  // namespace

source::source(log_source& log, host actor, freshness copy_as_of)
    : log_(log), host_(std::move(actor)), copy_as_of_(std::move(copy_as_of)) {}

void source::on_frame(node_id from, const frames::open& request) {
  streams_.erase(from);
  if (!names_shards_in_order(request.positions, log_.shard_count()))
    return end(from, request.stream,
               {error_kind::invalid, "log_stream_invalid",
                "a stream must name shards below " + std::to_string(log_.shard_count()) + " in ascending order"});
  const auto now = host_.now();
  stream opened{.id = request.stream,
                .shards = {},
                .credit_bytes = request.credit_bytes,
                .clock_offset = timestamp{request.clock_ns} - now,
                .heard_at = now,
                .sent_at = now,
                .next_cut = requests_ + 1};
  opened.shards.reserve(request.positions.size());
  for (const auto& at : request.positions) {
    const log_position position{storage::log_index{at.index}, storage::term_number{at.term}, {at.stamp_ns}};
    opened.shards.push_back(
        {storage::shard_id{at.shard}, position.index, at.index > 0 ? std::optional(position) : std::nullopt});
  }
  streams_.emplace(from, std::move(opened));
  // A cut with cursors contains all that any node has committed, so the reader cannot be ahead of it.
  cursors_read_at_.reset();
  restart_timer();
}

void source::on_frame(node_id from, const frames::credit& credit) {
  const auto found = streams_.find(from);
  if (found == streams_.end() || found->second.id != credit.stream) return end(from, credit.stream, stream_unknown());
  auto& current = found->second;
  current.heard_at = host_.now();
  current.clock_offset = timestamp{credit.clock_ns} - current.heard_at;
  current.credit_bytes = credit.total_bytes;
  if (!continues_) send_updates();
}

void source::on_frame(node_id from, const frames::close& request) {
  if (const auto found = streams_.find(from); found != streams_.end() && found->second.id == request.stream)
    streams_.erase(found);
}

void source::hurry() {
  const auto now = host_.now();
  if (std::exchange(hurried_until_, now + hurried_for) <= now) restart_timer();
}

void source::restart_timer() { on_timer(++timer_); }

void source::on_timer(std::uint64_t timer) {
  if (timer != timer_) return;
  const auto now = host_.now();
  for (auto at = streams_.begin(); at != streams_.end();) {
    auto& [reader, current] = *at;
    const bool alive = now - current.heard_at < silence_max &&
                       (now - current.sent_at < keepalive_interval || send(reader, current, {}).has_value());
    at = alive ? std::next(at) : streams_.erase(at);
  }
  if (streams_.empty()) return;
  request_cut();
  host_.post(now < hurried_until_ ? hurried_cut_interval : cut_interval, [this, timer] { on_timer(timer); });
}

bool source::cursors_due() const {
  return copy_as_of_ || !cursors_read_at_ ||
         host_.now() - *cursors_read_at_ >= (cursors_moving_ ? cursors_interval : idle_cursors_interval);
}

void source::request_cut() {
  if (streams_.empty() || std::exchange(closing_, true)) return;
  const closed_cut request{
      .number = ++requests_, .as_of = copy_as_of_ ? copy_as_of_() : host_.now(), .with_cursors = cursors_due()};
  if (request.with_cursors) cursors_read_at_ = host_.now();
  log_.close_cut(request.with_cursors, [this, post = host_.post, request](result<mirror_cut> outcome) {
    post({}, [this, request, outcome = std::move(outcome)]() mutable { on_cut(request, std::move(outcome)); });
  });
}

void source::on_cut(closed_cut closed, result<mirror_cut> outcome) {
  closing_ = false;
  // A copy that is still being filled has no cut. Its readers wait, and do not all turn to the original.
  if (copy_as_of_ && !(outcome && outcome->cut.causal)) return;
  if (!outcome) {
    for (const auto& [reader, current] : std::exchange(streams_, {})) end(reader, current.id, outcome.error());
    return;
  }
  if (closed.with_cursors) {
    cursors_moving_ = !cursors_ || *cursors_ != outcome->cursors;
    if (cursors_moving_) cursors_ = std::make_shared<std::vector<storage::stored_cursor>>(std::move(outcome->cursors));
  }
  if (latest_ && latest_->cut.last != outcome->cut.last) cursors_moving_ = true;
  closed.cut = std::move(outcome->cut);
  closed.cursors = cursors_;
  latest_ = std::make_shared<closed_cut>(std::move(closed));
  if (!continues_) send_updates();
}

void source::send_updates() {
  continues_ = false;
  for (auto at = streams_.begin(); at != streams_.end();) {
    auto& [reader, current] = *at;
    const auto sent = send_update(reader, current);
    if (!sent) end(reader, current.id, sent.error());
    if (sent.value_or(false) && (current.target || latest_->number >= current.next_cut)) continues_ = true;
    at = sent ? std::next(at) : streams_.erase(at);
  }
  if (continues_) host_.post({}, [this] { send_updates(); });
}

result<bool> source::send_update(node_id reader, stream& current) {
  if (!current.target) {
    if (!latest_ || latest_->number < current.next_cut) return false;
    current.target = latest_;
    current.next_cut = latest_->number + 1;
  }
  BV_ASSIGN(const bool is_verified, verify(reader, current));
  if (!is_verified) return false;
  frames::update update;
  BV_TRY(add_pages(reader, current, update));
  update.has_cut = std::ranges::all_of(current.shards, [&](const shard_progress& progress) {
    return progress.sent >= current.target->cut.last[progress.shard.value];
  });
  if (!update.has_cut && update.pages.empty()) return false;
  if (update.has_cut) update.cut = finish_target(current);
  BV_TRY(send(reader, current, std::move(update)));
  return true;
}

result<bool> source::verify(node_id reader, stream& current) {
  bool waits = false;
  for (auto& progress : current.shards) {
    if (!progress.unverified) continue;
    const auto shard = progress.shard;
    const auto theirs = *progress.unverified;
    if (theirs.index > current.target->cut.last[shard.value]) {
      if (copy_as_of_) continue;
      return failure(differs_at(shard, theirs.index, "does not exist at the source"));
    }
    if (progress.fetch != 0 || !log_.holds(shard)) {
      fetch(reader, progress, theirs.index);
      waits = true;
      continue;
    }
    BV_ASSIGN(const auto ours, log_.position_at(shard, theirs.index));
    BV_TRY(compare_positions(shard, ours, theirs));
    progress.unverified.reset();
  }
  return !waits;
}

result<void> source::add_pages(node_id reader, stream& current, frames::update& update) {
  const auto limit = std::min(current.credit_bytes, current.sent_bytes + update_bytes);
  for (auto& progress : current.shards) {
    const auto last = current.target->cut.last[progress.shard.value];
    frames::page page{.shard = progress.shard.value};
    const auto add = [&](const bytes& batch) { current.sent_bytes += page.batches.emplace_back(batch).size(); };
    while (progress.sent < last && current.sent_bytes < limit && progress.fetch == 0) {
      if (!progress.fetched.empty()) {
        add(*progress.fetched.front());
        progress.fetched.pop_front();
      } else if (log_.holds(progress.shard)) {
        BV_ASSIGN(const auto batches,
                  log_.read(progress.shard, progress.sent.next(), last, limit - current.sent_bytes));
        if (batches.empty()) return failure(stream_unknown());
        page.batches.reserve(page.batches.size() + batches.size());
        for (const auto& batch : batches) add(*batch);
      } else {
        fetch(reader, progress, last);
        break;
      }
      BV_ASSIGN(const auto newest, storage::batch_reader::open(page.batches.back()));
      progress.sent = newest.index();
    }
    if (!page.batches.empty()) update.pages.push_back(std::move(page));
  }
  return {};
}

void source::fetch(node_id reader, shard_progress& progress, storage::log_index last) {
  if (progress.fetch != 0) return;
  progress.fetch = ++fetches_;
  log_.fetch(progress.shard, progress.unverified ? progress.sent : progress.sent.next(), last, update_bytes,
             [this, post = host_.post, reader, number = fetches_](result<std::vector<shared_bytes>> batches) {
               post({}, [this, reader, number, batches = std::move(batches)]() mutable {
                 on_fetched(reader, number, std::move(batches));
               });
             });
}

void source::on_fetched(node_id reader, std::uint64_t number, result<std::vector<shared_bytes>> batches) {
  const auto found = streams_.find(reader);
  if (found == streams_.end()) return;
  auto& shards = found->second.shards;
  const auto progress = std::ranges::find(shards, number, &shard_progress::fetch);
  if (progress == shards.end()) return;
  progress->fetch = 0;
  const auto taken = batches.and_then([&](const std::vector<shared_bytes>& page) -> result<void> {
    if (page.empty()) return failure(stream_unknown());
    const auto theirs = std::exchange(progress->unverified, std::nullopt);
    if (!theirs) {
      progress->fetched.assign(page.begin(), page.end());
      return {};
    }
    BV_ASSIGN(const auto ours, storage::batch_reader::open(*page.front()));
    return compare_positions(progress->shard, {ours.index(), ours.term(), ours.written_at()}, *theirs);
  });
  if (!taken) {
    end(reader, found->second.id, taken.error());
    streams_.erase(found);
  } else if (!std::exchange(continues_, true)) {
    host_.post({}, [this] { send_updates(); });  // after the other responses that have arrived
  }
}

frames::cut source::finish_target(stream& current) {
  const auto target = std::exchange(current.target, nullptr);
  frames::cut cut{.time_ns = target->cut.time.ns,
                  .has_as_of = target->as_of.has_value(),
                  .as_of_ns = (target->as_of.value_or(timestamp{}) + current.clock_offset).ns};
  cut.last.reserve(current.shards.size());
  for (const auto& progress : current.shards) cut.last.push_back(target->cut.last[progress.shard.value].value);
  if (std::exchange(current.sent_cursors, target->cursors) == target->cursors) return cut;
  for (const auto& cursor : *target->cursors)
    if (std::ranges::binary_search(current.shards, cursor.shard, {}, &shard_progress::shard))
      cut.cursors.push_back({cursor.subscription, cursor.shard.value, cursor.offset.value});
  return cut;
}

result<void> source::send(node_id reader, stream& current, frames::update update) const {
  update.stream = current.id;
  update.sequence = ++current.sequence;
  current.sent_at = host_.now();
  if (!host_.send(reader, std::move(update))) return failure(stream_unknown());
  return {};
}

void source::end(node_id reader, std::uint64_t id, const error& why) const {
  host_.send(reader, frames::ended{id, std::get<runtime::frames::failure>(to_frame(result<receipt>(failure(why))))});
}

}  // namespace bv::runtime::remote_log
