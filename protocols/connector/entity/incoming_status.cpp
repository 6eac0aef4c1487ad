#include "protocols/connector/entity/incoming_status.hpp"

#include <algorithm>

#include "base/backoff.hpp"
#include "protocols/connector/delivery/retry_schedule.hpp"

namespace bv::connector {
namespace {

constexpr duration count_interval = std::chrono::seconds{1}, feature_level_check_interval = std::chrono::seconds{1};
/// The delay between two warnings about dead letters doubles within these limits.
constexpr backoff warning_backoff{std::chrono::seconds{1}, std::chrono::hours{1}};
/// If a warning has been possible but unnecessary for this long, the delay starts again at its minimum.
constexpr duration warning_delay_resets_after = std::chrono::minutes{1};

}  // namespace

void incoming_channel::update(const incoming_totals& totals, const std::optional<error>& problem) {
  const std::lock_guard lock(mutex_);
  const bool problem_changed =
      problem.has_value() != problem_.has_value() || (problem && problem->code != problem_->code);
  const bool count_became_due = totals != totals_ && !std::exchange(count_due_, true);
  totals_ = totals;
  if (problem_changed) problem_ = problem;
  if (wake_ && (problem_changed || count_became_due)) wake_();
}

incoming_status::incoming_status(const connector_host& host, incoming_declaration declared,
                                 std::shared_ptr<incoming_channel> channel, const std::function<void()>& wake)
    : host_(host),
      declared_(std::move(declared)),
      channel_(std::move(channel)),
      link_(host, declared_.id,
            {.declaration = {.direction = model::bv_connector_direction::incoming, .target = declared_.target}}, wake) {
  channel_->positions_.set_wake(wake);
  const std::lock_guard lock(channel_->mutex_);
  channel_->wake_ = wake;
}

incoming_status::~incoming_status() {
  channel_->positions_.set_wake({});
  const std::lock_guard lock(channel_->mutex_);
  channel_->wake_ = {};
}

std::optional<timestamp> incoming_status::turn(timestamp now) {
  auto& positions = channel_->positions_;
  link_.receive(now);
  auto due = check_feature_level(now);
  if (link_.take_new_state()) {
    const bool paused = link_.state().paused, has_new_table = positions.publish(link_.state());
    if (channel_->paused_.exchange(paused) != paused || has_new_table) wake_consumer();
  }
  {
    const std::lock_guard lock(channel_->mutex_);
    totals_ = channel_->totals_;
    channel_->count_due_ = totals_ != counted_;
    link_.set_problem(channel_->problem_);
  }
  for (const auto& loss : positions.take_losses()) {
    ++losses_;
    host_.log("a connector has lost its position", link_.id(), &loss);
  }
  positions.start_read(link_);
  keep_earliest(due, link_.advance());
  keep_earliest(due, warn_of_dead_letters(now));
  keep_earliest(due, send_count(now));
  positions.start_store(link_, [this] { wake_consumer(); });
  return due;
}

void incoming_status::wake_consumer() const {
  if (declared_.wake && !ending_) declared_.wake();
}

std::optional<timestamp> incoming_status::check_feature_level(timestamp now) {
  if (channel_->positions_.can_store()) return std::nullopt;
  if (!host_.can_store_positions()) return now + feature_level_check_interval;
  channel_->positions_.allow_storing();
  return std::nullopt;
}

std::optional<timestamp> incoming_status::send_count(timestamp now) {
  if (totals_ == counted_ || !link_.can_send()) return std::nullopt;
  if (now < counted_at_ + count_interval && !ending_) return counted_at_ + count_interval;
  counted_at_ = now;
  link_.send(model::count{totals_.committed - counted_.committed, totals_.dead_letters - counted_.dead_letters},
             [this, sent = totals_](const auto& receipt) {
               if (receipt) counted_ = sent;
             });
  return std::nullopt;
}

std::optional<timestamp> incoming_status::warn_of_dead_letters(timestamp now) {
  const auto count = totals_.dead_letters - logged_dead_letters_;
  if (count == 0) return std::nullopt;
  if (now < next_warning_at_ && !ending_) return next_warning_at_;
  if (now >= next_warning_at_ + warning_delay_resets_after) warning_delay_ = {};
  warning_delay_ = warning_backoff.next(warning_delay_);
  next_warning_at_ = now + warning_delay_;
  logged_dead_letters_ = totals_.dead_letters;
  // The error's message is not logged, because it can quote the record.
  const error why{error_kind::invalid, totals_.dead_letter_code,
                  std::to_string(count) + " new; the header bv-error-message of each has its reason"};
  host_.log("a connector has stored dead letters", link_.id(), &why);
  return std::nullopt;
}

connector_figures incoming_status::figures() const {
  return {.delivered = totals_.committed,
          .failed = totals_.dead_letters,
          .losses = losses_,
          .failing = link_.is_failing(),
          .lag_records = channel_->positions_.lag_records()};
}

}  // namespace bv::connector
