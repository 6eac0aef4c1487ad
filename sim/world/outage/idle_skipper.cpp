#include "sim/world/outage/idle_skipper.hpp"

#include <algorithm>
#include <utility>

namespace bv::sim {
namespace {

/// The latest end of a suspension after this much idle time. It divides first, because the product can overflow.
timestamp suspension_limit(timestamp now, duration idle, timestamp end) {
  return idle > (end - now) / idle_skipper::idle_multiple_max ? end : now + idle_skipper::idle_multiple_max * idle;
}

}  // namespace

void idle_skipper::allow(timestamp from, timestamp until) {
  from_ = active_at_ = resume_at_ = from;
  until_ = std::max(until_, until);
}

void idle_skipper::begin_phase(timestamp now, timestamp until) {
  phase_until_ = until;
  active_at_ = resume_at_ = std::max(now, from_);
}

timestamp idle_skipper::resume_at(timestamp now, activity_counts activity, const timer_finder& next_timer) {
  const auto before = std::exchange(activity_, activity);
  if (before.external != activity.external) externally_active_at_ = now;
  if (before.external != activity.external || before.internal != activity.internal) active_at_ = resume_at_ = now;
  if (timers_may_be_late_ && now < until_) return resume_in_outage_at(now, next_timer);
  // A timer that has just fired gives a moment in the past, from which the nodes then run for awake_min.
  while (now >= resume_at_ + awake_min)
    resume_at_ = next_timer(resume_at_, suspension_limit(now, now - active_at_, end()));
  return resume_at_;
}

timestamp idle_skipper::resume_in_outage_at(timestamp now, const timer_finder& next_timer) {
  // A client's request must be able to reach its deadline before the nodes are suspended.
  if (now < resume_at_ + outage_awake_min || now < externally_active_at_ + awake_min) return resume_at_;
  const duration age = now - from_;
  const auto timer = next_timer(resume_at_, suspension_limit(now, age, until_));
  resume_at_ = std::min(until_, std::max(timer, now + age / outage_age_divisor));
  return resume_at_;
}

}  // namespace bv::sim
