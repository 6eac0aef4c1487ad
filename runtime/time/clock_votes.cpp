#include "runtime/time/clock_votes.hpp"

#include <algorithm>
#include <vector>

#include "base/mutation.hpp"

namespace bv::runtime {

void clock_votes::on_link_down(peer_id peer) {
  links_.erase(peer);
  votes_.erase(peer);
}

void clock_votes::on_heartbeat(peer_id from, const frames::beat& heartbeat, const clock_sample& own) {
  constexpr std::int64_t time_ns_max = 8'000'000'000'000'000'000;  // differences must not overflow
  const auto found = links_.find(from);
  const bool has_echo = heartbeat.machine_ns != 0;  // not from earlier releases
  const auto machine_ns = has_echo ? heartbeat.machine_ns : heartbeat.clock_ns;
  if (found == links_.end() || std::min({machine_ns, heartbeat.clock_ns, heartbeat.echo_ns}) < 0 ||
      std::max(machine_ns, heartbeat.clock_ns) > time_ns_max)
    return;
  found->second.echo_ns = heartbeat.monotonic_ns;
  // The first release sends no time, and must not keep this node from leading.
  vote received{machine_ns == 0 ? own.node_origin : timestamp{machine_ns} - own.monotonic, {}, own.monotonic};

  const auto sent_after = has_echo ? duration{heartbeat.echo_ns} : found->second.up_at;
  const bool is_recent = sent_after > duration::zero() && own.monotonic - sent_after <= tolerance_ / 2;
  const auto is_near = [&](timestamp origin) {
    return std::chrono::abs(received.machine_origin - origin) <= tolerance_;
  };
  if (is_recent || mutated("delayed-heartbeat-trusted")) {
    if (heartbeat.clock_verified) received.verified_origin = timestamp{heartbeat.clock_ns} - own.monotonic;
    votes_[from] = received;
  } else if (is_near(own.node_origin)) {
    received.machine_origin = std::max(received.machine_origin, own.node_origin);
    votes_[from] = received;
  } else if (!has_echo && (received.machine_origin > own.node_origin || is_near(own.machine_origin))) {
    votes_[from] = received;  // no delay makes a clock appear to be ahead
  }
}

void clock_votes::expire(duration monotonic) {
  constexpr duration age_max = std::chrono::seconds{10};
  std::erase_if(votes_, [&](const auto& entry) { return monotonic - entry.second.received_at > age_max; });
}

bool clock_votes::has_heartbeats() const {
  return std::ranges::any_of(links_, [](const auto& entry) { return entry.second.echo_ns.has_value(); });
}

std::int64_t clock_votes::echo_for(peer_id peer) const {
  const auto found = links_.find(peer);
  return found == links_.end() ? 0 : found->second.echo_ns.value_or(0);
}

std::size_t clock_votes::count_near(timestamp origin, duration distance_max) const {
  return static_cast<std::size_t>(std::ranges::count_if(votes_, [&](const auto& entry) {
    return std::chrono::abs(entry.second.machine_origin - origin) <= distance_max;
  }));
}

std::optional<timestamp> clock_votes::agreed_by(std::size_t quorum) const {
  std::vector<timestamp> agreed;
  for (const auto& [peer, cast] : votes_)
    if (count_near(cast.machine_origin, tolerance_) >= quorum) agreed.push_back(cast.machine_origin);
  if (agreed.empty()) return std::nullopt;
  std::ranges::sort(agreed);
  return agreed[agreed.size() / 2];
}

}  // namespace bv::runtime
