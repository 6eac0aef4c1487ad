#include "protocols/connector/delivery/delivery_worker.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "base/schema/valid_text.hpp"
#include "protocols/connector/delivery/retry_schedule.hpp"
#include "protocols/connector/delivery/start_points.hpp"

namespace bv::connector {
namespace {

constexpr duration report_interval = std::chrono::seconds{1};
/// A receiver that has failed for this long is down. While nothing new may be sent, it is probed at this interval. When
/// it is back, waiting events are sent at once and not hours later.
constexpr duration outage_min = std::chrono::minutes{5};
/// A cursor that has passed only events of other types is reported this rarely. Otherwise each report would cause the next.
constexpr std::uint64_t unreported_events_max = 10'000;
constexpr std::size_t reason_bytes_max = 200;

model::dead_letter dead_letter_of(const lane_message& sent, std::string_view reason, timestamp now) {
  return {std::string(sent.id),
          std::string(sent.type),
          std::string(sent.entity),
          sent.version,
          shortened(reason, reason_bytes_max),
          now};
}

}  // namespace

std::string shortened(std::string_view text, std::size_t size_bytes_max) {
  auto kept = schema::valid_prefix(text, size_bytes_max);
  std::ranges::replace(kept, '\0', '?');
  return kept;
}

delivery_worker::delivery_worker(event_source source, const model::state& state, const worker_options& options)
    : source_(std::move(source)),
      options_(options),
      random_(options.seed),
      failing_since_(options.failing_since),
      last_failure_at_(options.last_failure_at),
      changed_(state.live.cursor.empty()),
      round_(state.round) {}

result<std::unique_ptr<delivery_worker>> delivery_worker::make(event_source source, const model::state& state,
                                                               const worker_options& options) {
  std::unique_ptr<delivery_worker> worker(new delivery_worker(std::move(source), state, options));
  static_cast<void>(worker->follow(state));
  BV_TRY(worker->open_lanes(state));
  return worker;
}

result<void> delivery_worker::open_lanes(const model::state& state) {
  BV_ASSIGN(auto live, live_position(source_, state, options_.tracks_epoch));
  live_.emplace(source_, std::move(live), options_.limits, findings_);
  reported_total_ = total_of(live_->cursor());
  if (!state.replay) return {};
  BV_ASSIGN(auto replayed, replay_position(source_, state, live_->cursor(), options_.tracks_epoch));
  replays_dead_letters_ = state.replay->only_dead_letters;
  event_source::filter accepts;
  if (replays_dead_letters_)
    accepts = [this, ids = state.replay->ids](std::string_view id) {
      return dead_letters_.contains(id) && (ids.empty() || std::ranges::find(ids, id) != ids.end());
    };
  replay_.emplace(source_, std::move(replayed), options_.limits, findings_, std::move(accepts));
  return {};
}

bool delivery_worker::follow(const model::state& state) {
  // If the round after a submitted report has another cause, the response to that report will show it.
  if (state.round > round_ + (submitted_ ? 1 : 0)) return false;
  dead_letters_.clear();
  for (const auto& letter : state.dead_letters) dead_letters_.insert(letter.id);
  const auto apply = [this](const model::report& report) {
    for (const auto& id : report.recovered) dead_letters_.erase(id);
    for (const auto& letter : report.dead_letters) dead_letters_.insert(letter.id);
  };
  if (submitted_) apply(*submitted_);
  apply(unreported_);
  return true;
}

bool delivery_worker::may_send(bool replayed) const {
  if (replayed && !replay_) return false;
  return !has_too_many_dead_letters() || (replayed && replays_dead_letters_);
}

void delivery_worker::read(timestamp now) {
  has_read_ = true;
  const bool probes = now >= std::max(last_failure_at_, probed_at_) + outage_min;
  for (const bool replayed : {false, true}) {
    auto& current = replayed ? replay_ : live_;
    if (!may_send(replayed)) {
      if (current) current->rewind_later();  // its bodies may be days old when it continues
      continue;
    }
    if (probes && current->is_full()) {
      current->hurry_one();
      probed_at_ = now;
    }
    current->read(now);
  }
}

void delivery_worker::take(timestamp now, std::size_t in_flight_max, std::vector<const message*>& batch) {
  for (const bool replayed : {false, true}) {
    if (!may_send(replayed)) continue;
    auto& current = replayed ? *replay_ : *live_;
    bool has_retries = true;
    while ((in_flight_ < in_flight_max && in_flight_bytes_ < options_.limits.window_bytes) ||
           mutated("connector-window-ignored")) {
      auto* next = has_retries ? current.next_retry(now) : nullptr;
      has_retries = next != nullptr;
      if (!next) next = current.next_new();
      if (!next) break;
      next->replayed = replayed;
      ++in_flight_;
      in_flight_bytes_ += next->body.size();
      batch.push_back(next);
    }
  }
}

/// Every message that take() hands out is a mutable lane_message.
lane_message& delivery_worker::release(const message& sent) {
  --in_flight_;
  in_flight_bytes_ -= sent.body.size();
  return static_cast<lane_message&>(const_cast<message&>(sent));
}

void delivery_worker::delivered(const message& sent) {
  auto& entry = release(sent);
  ++unreported_.delivered;
  changed_ = true;
  if (const auto letter = dead_letters_.find(sent.id); letter != dead_letters_.end()) {
    std::erase_if(unreported_.dead_letters, [&](const auto& unreported) { return unreported.id == sent.id; });
    unreported_.recovered.push_back(std::move(dead_letters_.extract(letter).value()));
  }
  lane_of(entry).pass(entry);
  const auto since = std::exchange(failing_since_, {});
  if (since == timestamp{} || last_failure_at_ - since < outage_min) return;
  live_->hurry_all();
  if (replay_) replay_->hurry_all();
}

bool delivery_worker::failed(const message& sent, std::string_view reason, timestamp now, duration delay_min) {
  auto& entry = release(sent);
  ++unreported_.failed;
  changed_ = true;
  last_failure_at_ = now;
  if (failing_since_ == timestamp{}) failing_since_ = now;
  auto letter = dead_letter_of(entry, reason, now);
  if (lane_of(entry).fail(entry, now, delay_min, random_)) return false;
  add_dead_letter(std::move(letter));
  return true;
}

void delivery_worker::rejected(const message& sent, std::string_view reason, timestamp now) {
  auto& entry = release(sent);
  if (entry.state == message_state::superseded) return lane_of(entry).pass(entry);
  if (entry.page && has_too_many_dead_letters() && !dead_letters_.contains(sent.id))
    return lane_of(entry).put_back(entry);
  ++unreported_.failed;
  changed_ = true;
  add_dead_letter(dead_letter_of(entry, reason, now));
  lane_of(entry).pass(entry);
}

void delivery_worker::add_dead_letter(model::dead_letter letter) {
  if (!dead_letters_.insert(letter.id).second)
    std::erase_if(unreported_.dead_letters, [&](const auto& unreported) { return unreported.id == letter.id; });
  unreported_.dead_letters.push_back(std::move(letter));
}

void delivery_worker::rewind() {
  live_->rewind();
  if (replay_) replay_->rewind();
  in_flight_ = in_flight_bytes_ = 0;
}

result<void> delivery_worker::seek(const runtime::log_cursor& cursor, const model::state& state) {
  if (replay_ && state.replay && !mutated("connector-replay-ends-at-cursor")) {
    BV_ASSIGN(const auto range, replay_range(source_, state, cursor));
    replay_->extend(*range.end);
  }
  changed_ |= cursor.offsets != live_->cursor().offsets;
  live_->seek(cursor);
  return {};
}

bool delivery_worker::has_news() const {
  return changed_ || findings_.retries_changed || !findings_.loss.empty() || replay_has_ended() ||
         total_of(live_->cursor()) >= reported_total_ + (findings_.skipped_held_events ? 1 : unreported_events_max);
}

std::optional<model::report> delivery_worker::report_due(timestamp now, bool urgent) {
  if (awaits_receipt_ || (now < reported_at_ + report_interval && (!urgent || submitted_))) return std::nullopt;
  if (!submitted_) {
    if (!has_news()) return std::nullopt;
    if (replay_has_ended()) replay_.reset();
    const auto epoch = options_.tracks_epoch ? source_.log().epoch() : 0;
    submitted_ = std::exchange(unreported_, {});
    submitted_->round = round_;
    submitted_->live = live_->progress(epoch);
    if (replay_) submitted_->replayed = replay_->progress(epoch);
    submitted_->loss = std::exchange(findings_.loss, {});
    reported_total_ = total_of(live_->cursor());
    changed_ = findings_.retries_changed = findings_.skipped_held_events = false;
  }
  awaits_receipt_ = true;
  reported_at_ = now;
  return submitted_;
}

void delivery_worker::reported(bool accepted) {
  awaits_receipt_ = false;
  if (!accepted) return;
  submitted_.reset();
  ++round_;
}

std::optional<timestamp> delivery_worker::reports_at(timestamp now) const {
  if (awaits_receipt_ || (!submitted_ && !has_news())) return std::nullopt;
  return std::max(now, reported_at_ + report_interval);
}

std::optional<timestamp> delivery_worker::sends_at(timestamp now) const {
  std::optional<timestamp> first;
  for (const bool replayed : {false, true}) {
    if (!may_send(replayed)) continue;
    const auto& current = replayed ? *replay_ : *live_;
    keep_earliest(first, current.wakes_at(now));
    if (current.is_full()) keep_earliest(first, std::max(last_failure_at_, probed_at_) + outage_min);
  }
  return first;
}

std::uint64_t delivery_worker::behind() const {
  const auto committed = total_of(ends_of(source_.log()));
  return committed - std::min(committed, total_of(live_->cursor()));
}

}  // namespace bv::connector
