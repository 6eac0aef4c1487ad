#include "runtime/time/clock_supervisor.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/mutation.hpp"

namespace bv::runtime {
namespace {

/// How long a starting node waits for more clocks after the first one has disagreed.
constexpr unsigned clock_dispute_ticks = 3;
/// How long a member waits for any heartbeat. It can be the only voter of a shard, and need no peer.
constexpr duration clock_silence_max = std::chrono::seconds{10};
/// Messages between regions have no echo, so this includes their delay.
constexpr duration region_clock_tolerance = std::chrono::minutes{1};

std::string clock_offset_text(duration offset) {
  return std::to_string(std::chrono::round<std::chrono::seconds>(std::chrono::abs(offset)).count()) +
         (offset > duration::zero() ? " s ahead" : " s behind");
}

}  // namespace

clock_supervisor::clock_supervisor(supervised_clock& time, duration tolerance, note_handler notes)
    : time_(time),
      tolerance_(tolerance),
      notes_(std::move(notes)),
      current_(time.sample()),
      started_at_(current_.monotonic),
      linked_at_(started_at_),
      votes_(tolerance) {
  time_.set_tolerance(tolerance);
}

/// A reboot restarts the monotonic clock, and so changes the machine's origin too.
void clock_supervisor::keep_jumps(const std::optional<clock_sample>& stored,
                                  std::function<void(const clock_sample&)> store) {
  const std::lock_guard lock(mutex_);
  store_ = std::move(store);
  is_jump_stored_ = !stored;
  if (stored && is_near(stored->machine_origin, current_.machine_origin)) time_.set_origin(stored->node_origin);
}

void clock_supervisor::set_last_write(timestamp time) {
  const std::lock_guard lock(mutex_);
  last_write_ = std::max(last_write_, time);
}

void clock_supervisor::set_member_count(std::size_t count) {
  const std::lock_guard lock(mutex_);
  member_count_ = count;
  update();
}

void clock_supervisor::set_follower() {
  const std::lock_guard lock(mutex_);
  is_follower_ = true;
  update();
}

void clock_supervisor::on_link(peer_id peer, bool up) {
  const std::lock_guard lock(mutex_);
  if (up) {
    linked_at_ = time_.sample().monotonic;
    votes_.on_link_up(peer, linked_at_);
  } else {
    votes_.on_link_down(peer);
  }
  update();
}

void clock_supervisor::on_heartbeat(peer_id from, const frames::beat& heartbeat) {
  const std::lock_guard lock(mutex_);
  const auto own = time_.sample();
  votes_.on_heartbeat(from, heartbeat, own);
  if (!is_verified_ || is_skewed_ || !own.follows_machine()) update();  // otherwise the next tick is early enough
}

void clock_supervisor::on_region_time(timestamp sent_at) {
  const std::lock_guard lock(mutex_);
  if (is_follower_ && sent_at > timestamp{}) primary_origin_ = sent_at - time_.sample().monotonic;
}

void clock_supervisor::fill(peer_id to, frames::beat& heartbeat) const {
  const std::lock_guard lock(mutex_);
  const auto own = time_.sample();
  heartbeat.clock_ns = (own.node_origin + own.monotonic).ns;
  heartbeat.machine_ns = (own.machine_origin + own.monotonic).ns;
  heartbeat.monotonic_ns = own.monotonic.count();
  heartbeat.echo_ns = votes_.echo_for(to);
  heartbeat.clock_verified = is_verified_;
}

bool clock_supervisor::tick() {
  std::unique_lock lock(mutex_);
  const bool has_other_clock = !votes_.all().empty() || (member_count_ <= 1 && primary_origin_);
  dispute_ticks_ = has_other_clock && !is_verified_ ? dispute_ticks_ + 1 : 0;
  update();
  const bool was_set_back = std::exchange(was_set_back_, false);
  const bool is_stored = std::exchange(is_jump_stored_, true);
  const auto sample = current_;
  lock.unlock();
  if (!is_stored && store_) store_(sample);
  return was_set_back;
}

result<void> clock_supervisor::accept() {
  const std::lock_guard lock(mutex_);
  update();
  if (fault_ == fault::outvoted) return failure(error_kind::conflict, "clock_skewed", problem());
  // Members with different times would expire each other's idempotency keys.
  const auto disagrees = [this](const auto& entry) {
    return entry.second.verified_origin && !is_near(*entry.second.verified_origin, current_.machine_origin);
  };
  if (member_count_ > 1 && votes_.all().empty())
    return failure(error_kind::conflict, "clock_skewed",
                   "no other member is reachable to compare the clock with; a wrong clock can make certificates "
                   "appear expired. Correct the clock, or start another member");
  if (std::ranges::any_of(votes_.all(), disagrees))
    return failure(error_kind::conflict, "clock_skewed",
                   "another member uses a confirmed time that differs from this machine's clock. Correct the clock "
                   "that is wrong: a time is accepted as soon as a majority of the machines has it");
  step_to(current_.machine_origin, "an operator has accepted the machine's clock");
  is_verified_ = true;
  update();
  return {};
}

void clock_supervisor::update() {
  current_ = time_.sample();
  track_jump();
  votes_.expire(current_.monotonic);
  const bool is_alone = member_count_ <= 1 && votes_.link_count() == 0;
  auto found = is_alone ? judge_alone() : judge_member();
  if (found == fault::none && !current_.follows_machine()) found = fault::jumped;
  is_skewed_ = found != fault::none;
  allows_deletion_ = !is_skewed_ && (is_verified_ || (member_count_ == 0 && !is_follower_));
  BV_ASSERT(is_trusted_ || !is_verified_, "a verified time is not trusted");
  if (std::exchange(fault_, found) == found) return;
  if (is_skewed_)
    notes_({note_level::error, "clock_skewed: " + problem()});
  else
    notes_({note_level::info, "the machine's clock is no longer skewed"});
}

void clock_supervisor::track_jump() {
  const bool is_same = current_.follows_machine() ? !jump_
                                                  : jump_ && jump_->node_origin == current_.node_origin &&
                                                        is_near(jump_->machine_origin, current_.machine_origin);
  if (is_same) return;
  jump_ = current_.follows_machine() ? std::nullopt : std::optional(current_);
  is_jump_stored_ = false;
}

/// The time at the start was taken on trust. A jump replaces it if the start then follows the last write, and either
/// the downtime becomes shorter or it was negative. Time synchronization causes such a jump soon after a boot.
bool clock_supervisor::jump_corrects_start() const {
  if (current_.monotonic - started_at_ > std::chrono::hours{1}) return false;
  const auto is_possible = [this](timestamp origin) { return origin + started_at_ + tolerance_ >= last_write_; };
  return last_write_ != timestamp{} && is_possible(current_.machine_origin) &&
         (current_.machine_origin < current_.node_origin || !is_possible(current_.node_origin));
}

clock_supervisor::fault clock_supervisor::judge_alone() {
  is_trusted_ = true;
  const auto primary_agrees = [this](timestamp origin) {
    return primary_origin_ &&
           std::chrono::abs(*primary_origin_ - origin) <= std::max(tolerance_, region_clock_tolerance);
  };
  if (jump_) {
    if (primary_agrees(current_.machine_origin) && !primary_agrees(current_.node_origin))
      step_to(current_.machine_origin, "the primary region agrees with the machine's clock");
    else if (jump_corrects_start())
      step_to(current_.machine_origin, "the machine's clock was wrong when the node started");
    else if (current_.monotonic - jump_->monotonic >= std::chrono::abs(offset()))
      step_to(current_.machine_origin, "the machine's clock has kept its new time for as long as it jumped");
  }
  // A member knows only the founders until it has read its log.
  const bool is_only_member = member_count_ == 1 && current_.monotonic - started_at_ >= clock_silence_max;
  if (is_follower_ ? primary_agrees(current_.node_origin) : is_only_member) is_verified_ = true;
  return !is_verified_ && primary_origin_ && dispute_ticks_ >= clock_dispute_ticks ? fault::differs_from_primary
                                                                                   : fault::none;
}

clock_supervisor::fault clock_supervisor::judge_member() {
  if (mutated("boot-clock-trusted") && current_.follows_machine()) {
    is_trusted_ = is_verified_ = true;
    return fault::none;
  }
  const auto quorum = std::max(member_count_, votes_.link_count() + 1) / 2 + 1;
  BV_ASSERT(quorum >= 2, "a clock would confirm itself");
  const auto majority = votes_.agreed_by(quorum);
  const auto distance_max = majority && !current_.follows_machine() ? tolerance_ / 2 : tolerance_;
  const bool is_confirmed = votes_.count_near(current_.machine_origin, distance_max) + 1 >= quorum;
  if (is_confirmed)
    step_to(current_.machine_origin, "a majority of the cluster agrees with the machine's clock");
  else if (majority && votes_.count_near(current_.node_origin, tolerance_) < quorum)
    step_to(*majority, "a majority of the cluster has this time");
  if (is_confirmed || majority) {
    is_trusted_ = is_verified_ = true;
    return current_.follows_machine() ? fault::none : fault::outvoted;
  }

  const bool has_waited = dispute_ticks_ >= clock_dispute_ticks;
  for (const auto& [peer, vote] : votes_.all()) {
    if (is_verified_ || !vote.verified_origin) continue;
    if (has_waited && !is_near(*vote.verified_origin, current_.node_origin))
      step_to(*vote.verified_origin, "a peer has verified this time");
    is_verified_ = is_near(*vote.verified_origin, current_.node_origin);
  }
  is_trusted_ = is_verified_ || votes_.count_near(current_.node_origin, tolerance_) > 0 ||
                (!votes_.has_heartbeats() && current_.monotonic - linked_at_ >= clock_silence_max);
  return !is_trusted_ && has_waited && !votes_.all().empty() ? fault::disputed : fault::none;
}

void clock_supervisor::step_to(timestamp origin, std::string_view reason) {
  if (origin == current_.node_origin) return;
  was_set_back_ = was_set_back_ || origin < current_.node_origin;
  notes_({note_level::warning, "node time changes from " + to_rfc3339(current_.node_origin + current_.monotonic) +
                                   " to " + to_rfc3339(origin + current_.monotonic) + ": " + std::string(reason)});
  time_.set_origin(origin);
  current_ = time_.sample();
  track_jump();
}

bool clock_supervisor::is_near(timestamp left, timestamp right) const {
  return std::chrono::abs(left - right) <= tolerance_;
}

duration clock_supervisor::offset() const {
  if (!current_.follows_machine()) return current_.machine_origin - current_.node_origin;
  if (fault_ == fault::differs_from_primary && primary_origin_) return current_.machine_origin - *primary_origin_;
  std::vector<duration> offsets;
  if (fault_ != fault::disputed || votes_.all().empty()) offsets.emplace_back(0);
  for (const auto& [peer, vote] : votes_.all()) offsets.push_back(current_.machine_origin - vote.machine_origin);
  std::ranges::sort(offsets);
  // Of two medians, the nearer one: a tie does not show which clock is wrong.
  const auto lower = offsets[(offsets.size() - 1) / 2], upper = offsets[offsets.size() / 2];
  return std::chrono::abs(lower) < std::chrono::abs(upper) ? lower : upper;
}

std::string clock_supervisor::problem() const {
  if (fault_ == fault::none) return {};
  const auto text = "the machine's clock is " + clock_offset_text(offset());
  if (fault_ == fault::outvoted)
    return text + ", compared with a majority of the cluster. The node gives up leadership and deletes nothing " +
           "until you correct the clock";
  const auto* const detail =
      fault_ == fault::jumped     ? ", compared with node time. The node ignores it and deletes nothing"
      : fault_ == fault::disputed ? ", compared with a peer, and no majority decides. The node does not lead"
                                  : ", compared with the primary region. The node deletes nothing";
  if (fault_ == fault::jumped && member_count_ > 1)
    return text + detail + " until you correct the clock, or a majority of the machines has the new time";
  return text + detail + ". Correct the clock, or run `bv admin clock accept` if it is right";
}

result<void> clock_supervisor::health() {
  if (is_trusted_ && !is_skewed_) return {};
  const std::lock_guard lock(mutex_);
  if (fault_ == fault::outvoted || fault_ == fault::disputed)
    return failure(error_kind::unavailable, "clock_skewed", problem());
  if (is_trusted_) return {};
  return failure(error_kind::unavailable, "recovering", "the node is comparing its clock with the cluster's");
}

clock_status clock_supervisor::status() {
  const std::lock_guard lock(mutex_);
  update();
  clock_status report{.node_time = current_.node_origin + current_.monotonic,
                      .machine_time = current_.machine_origin + current_.monotonic,
                      .offset = offset(),
                      .is_skewed = is_skewed_,
                      .problem = problem(),
                      .peers = {}};
  for (const auto& [peer, vote] : votes_.all()) report.peers[peer] = vote.machine_origin - current_.node_origin;
  return report;
}

}  // namespace bv::runtime
