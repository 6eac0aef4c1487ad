#include "sim/world/network.hpp"

#include <algorithm>

namespace bv::sim {
namespace {

/// As TCP: the first time, and doubling.
constexpr duration resend_after = std::chrono::milliseconds{200};
constexpr duration resend_after_max = std::chrono::seconds{4};

/// Draws no number for 0 percent.
bool affects_message(std::uint32_t percent, runtime::random_source& random) {
  return percent > 0 && random.below(100) < percent;
}

}  // namespace

duration draw(const span& from, runtime::random_source& lots) {
  if (from.max <= from.min) return from.min;
  return from.min +
         duration{static_cast<std::int64_t>(lots.below(static_cast<std::uint64_t>((from.max - from.min).count()) + 1))};
}

network::network(event_heap& time, trace& log, std::uint64_t seed, link_conditions usual, bool link_streams)
    : time_(time), log_(log), seed_(seed), has_link_streams_(link_streams), lots_(seed), usual_(usual) {}

runtime::random_source& network::random_of(const std::string& from, const std::string& to) {
  if (!has_link_streams_) return lots_;
  auto link = std::pair(from, to);
  if (const auto found = link_streams_.find(link); found != link_streams_.end()) return found->second;
  return link_streams_.try_emplace(std::move(link), runtime::derive_seed(seed_, from + " to " + to)).first->second;
}

void network::send(const std::string& from, const std::string& to, const std::string& what,
                   std::function<void()> arrive) {
  const auto& link = between(from, to);
  auto& random = random_of(from, to);
  if (link.cut || affects_message(link.loss_percent, random)) {
    log_.add(time_.now(), trace_kind::network, from + " → " + to, (link.cut ? "cut off: " : "lost: ") + what);
    return;
  }
  if (affects_message(link.duplicate_percent, random)) {
    log_.add(time_.now(), trace_kind::network, from + " → " + to, "comes twice: " + what);
    time_.after(draw(link.delay, random), arrive);
  }
  time_.after(draw(link.delay, random), std::move(arrive));
}

void network::set_suspended(bool suspended) {
  suspended_ = suspended;
  if (suspended) return;
  resumed_at_ = time_.now();
  for (auto& action : std::exchange(held_back_, {})) time_.after({}, std::move(action));
}

void network::when_running(std::function<void()> action) {
  suspended_ ? held_back_.push_back(std::move(action)) : action();
}

void network::stream(const std::string& from, const std::string& to, timestamp& last_arrives,
                     std::function<void()> arrive) {
  const auto& link = between(from, to);
  if (link.cut) return;
  auto& random = random_of(from, to);
  auto takes = draw(link.delay, random);
  for (auto again = resend_after; affects_message(link.loss_percent, random) && again < resend_after_max; again *= 2)
    takes += again;
  last_arrives = std::max(last_arrives, time_.now() + takes);
  time_.after(last_arrives - time_.now(), std::move(arrive));
}

void network::set(const std::string& from, const std::string& to, const link_conditions& now) {
  links_[{from, to}] = now;
}

void network::heal() { links_.clear(); }

const link_conditions& network::between(const std::string& from, const std::string& to) const {
  for (const auto* links : {&links_, &usual_links_})
    if (const auto found = links->find({from, to}); found != links->end()) return found->second;
  return usual_;
}

}  // namespace bv::sim
