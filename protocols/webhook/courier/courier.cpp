#include "protocols/webhook/courier/courier.hpp"

#include <algorithm>

#include "actors/domains/webhooks/contracts/attempt.hpp"
#include "protocols/webhook/courier/beginnings.hpp"
#include "protocols/webhook/courier/schedule.hpp"

namespace bv::webhook {
namespace {

constexpr duration between_reports = std::chrono::seconds{1};
/// A receiver that has failed for so long is down. If nothing new may go it is probed that often, and when it is back what
/// waits goes at once, not hours later.
constexpr duration outage = std::chrono::minutes{5};
constexpr std::ptrdiff_t successes_noted_max = 10, failures_noted_max = 100;
constexpr std::size_t unreported_given_up_max = 1000;
/// A cursor that has only passed what is for others is reported this seldom: else each report would call for the next.
constexpr std::uint64_t unreported_events_max = 10'000;
constexpr std::uint16_t gone = 410, too_many_requests = 429, unavailable = 503;

}  // namespace

courier::courier(journal from, std::string tenant, const endpoint::state& state, std::uint64_t seed)
    : bag_(std::move(from), std::move(tenant), state),
      chance_(seed),
      failing_since_(state.failing_since),
      last_failure_at_(state.last_failure_at),
      news_{.quiet_until = state.quiet_until},
      changed_(state.live.cursor.empty()),
      round_(state.round) {}

result<std::unique_ptr<courier>> courier::make(journal from, std::string tenant, const endpoint::state& state,
                                               std::uint64_t seed) {
  std::unique_ptr<courier> made(new courier(std::move(from), std::move(tenant), state, seed));
  static_cast<void>(made->follow(state));
  BV_TRY(made->lay_tracks(state));
  return made;
}

result<void> courier::lay_tracks(const endpoint::state& state) {
  BV_ASSIGN(const auto live, live_progress(bag_, state));
  BV_ASSIGN(live_, track::make(bag_, live, found_));
  reported_total_ = total_of(live_->cursor());
  if (!state.replay) return {};
  BV_ASSIGN(const auto replayed, replay_progress(bag_, state, live_->cursor()));
  track::filter wanted;
  if (state.replay->only_missed) wanted = [this](const letter& one) { return missed_.contains(one.id); };
  BV_ASSIGN(replay_, track::make(bag_, replayed, found_, std::move(wanted)));
  return {};
}

bool courier::follow(const endpoint::state& state) {
  // If the round after the one handed in is not its own doing, the answer to its report will tell.
  if (state.round > round_ + (handed_in_ ? 1 : 0)) return false;
  active_ = state.status == endpoint::webhook_status::active;
  news_.secret_erased = state.secret.empty();
  changed_ |= active_ && news_.secret_erased;
  missed_.clear();
  for (const auto& one : state.missed) missed_.insert(one.id);
  return true;
}

bool courier::sends() const {
  return active_ && !news_.gone && !news_.secret_erased && news_.given_up.size() < unreported_given_up_max;
}

std::vector<parcel> courier::due(timestamp now, std::size_t under_way_max) {
  std::vector<parcel> all;
  if (!sends() || now < news_.quiet_until) return all;
  const bool probes = now >= std::max(last_failure_at_, probed_at_) + outage;
  for (auto* const one : {&live_, &replay_}) {
    if (!*one) continue;
    auto& on = **one;
    if (probes && on.is_full()) {
      on.hurry_one();
      probed_at_ = now;
    }
    on.read_on(now);
    for (const letter* next = nullptr; under_way_ < under_way_max && (next = on.next(now)); ++under_way_)
      all.push_back({next, one == &replay_, now});
  }
  return all;
}

bool courier::answered(const parcel& which, const outcome& came, timestamp now) {
  --under_way_;
  const auto took = std::chrono::duration_cast<std::chrono::milliseconds>(std::max(now - which.at, duration{}));
  endpoint::attempt tried{which.sent->id,
                          std::string(which.sent->type),
                          which.sent->entity,
                          now,
                          static_cast<std::uint32_t>(took.count()),
                          came.status,
                          came.problem};
  auto& on = which.replayed ? *replay_ : *live_;
  bool given_up = false;
  if (succeeded(tried)) {
    on.pass(tried.entity);
    on_success(tried.event);
  } else {
    given_up = !on.fail(tried.entity, now, granted(came.retry_after), chance_);
    if (given_up) news_.given_up.push_back({tried.event, tried.type, tried.entity});
    on_failure(came, now);
  }
  note(std::move(tried));
  return given_up;
}

void courier::on_success(const std::string& id) {
  ++news_.delivered;
  if (missed_.erase(id) > 0) news_.arrived.push_back(id);
  const auto since = std::exchange(failing_since_, {});
  if (since == timestamp{} || last_failure_at_ - since < outage) return;
  live_->hurry_all();
  if (replay_) replay_->hurry_all();
}

void courier::on_failure(const outcome& came, timestamp now) {
  ++news_.failed;
  last_failure_at_ = now;
  if (failing_since_ == timestamp{}) failing_since_ = now;
  news_.gone |= came.status == gone;
  // These two speak of the receiver, not of the event.
  if (came.retry_after > duration{} && (came.status == too_many_requests || came.status == unavailable))
    news_.quiet_until = std::max(news_.quiet_until, now + granted(came.retry_after));
}

void courier::note(endpoint::attempt tried) {
  auto& all = news_.attempts;
  const bool success = succeeded(tried);
  if (std::ranges::count(all, success, endpoint::succeeded) == (success ? successes_noted_max : failures_noted_max))
    all.erase(std::ranges::find(all, success, endpoint::succeeded));
  all.push_back(std::move(tried));
  changed_ = true;
}

bool courier::has_news() const {
  return changed_ || found_.passed_over || !found_.loss.empty() || (replay_ && replay_->has_ended()) ||
         total_of(live_->cursor()) >= reported_total_ + unreported_events_max;
}

std::optional<endpoint::report> courier::report_due(timestamp now, bool haste) {
  if (awaits_receipt_ || (now < reported_at_ + between_reports && (!haste || handed_in_))) return std::nullopt;
  if (!handed_in_) {
    if (!has_news()) return std::nullopt;
    if (replay_ && replay_->has_ended()) replay_.reset();
    handed_in_ = std::exchange(
        news_, {.quiet_until = news_.quiet_until, .gone = news_.gone, .secret_erased = news_.secret_erased});
    handed_in_->round = round_;
    handed_in_->live = live_->progress();
    if (replay_) handed_in_->replayed = replay_->progress();
    handed_in_->loss = std::exchange(found_.loss, {});
    reported_total_ = total_of(live_->cursor());
    changed_ = found_.passed_over = false;
  }
  awaits_receipt_ = true;
  reported_at_ = now;
  return handed_in_;
}

void courier::reported(bool accepted) {
  awaits_receipt_ = false;
  if (!accepted) return;
  handed_in_.reset();
  ++round_;
}

std::optional<timestamp> courier::wakes_at(timestamp now) const {
  std::optional<timestamp> first;
  const auto consider = [&](std::optional<timestamp> at) {
    if (at) first = std::min(*at, first.value_or(*at));
  };
  if (!awaits_receipt_ && (handed_in_ || has_news())) consider(std::max(now, reported_at_ + between_reports));
  if (sends() && now < news_.quiet_until) consider(news_.quiet_until);
  if (!sends() || now < news_.quiet_until) return first;
  for (const auto* const one : {&live_, &replay_}) {
    if (*one) consider((*one)->wakes_at(now));
    if (*one && (*one)->is_full()) consider(std::max(last_failure_at_, probed_at_) + outage);
  }
  return first;
}

std::uint64_t courier::behind() const {
  const auto all = total_of(ends_of(bag_.log()));
  return all - std::min(all, total_of(live_->cursor()));
}

}  // namespace bv::webhook
