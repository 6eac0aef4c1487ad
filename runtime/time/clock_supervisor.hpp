// Decides which time a node uses when clocks disagree. See docs/adr/0058-clock-supervision.md.
//
//   a majority agrees with the machine's clock   node time follows that clock, also after a jump
//   a majority agrees on another time            node time is the majority's, and the node is skewed
//   no majority, and the clock has jumped        node time continues on the monotonic clock, and the node is skewed
//   no majority since the start                  the node takes a peer's verified time, or waits
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "base/result.hpp"
#include "runtime/note.hpp"
#include "runtime/time/clock_votes.hpp"

namespace bv::runtime {

inline constexpr duration default_clock_tolerance = std::chrono::seconds{10};

struct clock_status {
  timestamp node_time, machine_time;
  duration offset{};  ///< the machine's clock minus the median of the cluster, or minus node time after a jump
  bool is_skewed = false;
  std::string problem;                             ///< with its remedy; empty unless it is skewed
  std::map<clock_votes::peer_id, duration> peers;  ///< their machines' clocks minus node time
};

/// One per start of a node. Threads: any.
class clock_supervisor {
 public:
  using peer_id = clock_votes::peer_id;
  static constexpr duration tick_interval = std::chrono::seconds{1};

  clock_supervisor(supervised_clock& time, duration tolerance, note_handler notes);

  /// Continues to ignore the jump `stored` if the machine's clock is unchanged since. tick() calls `store` when a jump
  /// begins, changes or ends. Call it before the node is created.
  void keep_jumps(const std::optional<clock_sample>& stored, std::function<void(const clock_sample&)> store);
  /// The time in the newest record from before the start.
  void set_last_write(timestamp time);
  /// Makes it the supervisor of a cluster member.
  void set_member_count(std::size_t count);
  /// Makes it the supervisor of a follower, which compares its time with the primary region's if it has no cluster.
  void set_follower();

  void on_link(peer_id peer, bool up);
  void on_heartbeat(peer_id from, const frames::beat& heartbeat);
  void on_region_time(timestamp sent_at);
  /// Sets the clock fields of a heartbeat that is sent now.
  void fill(peer_id to, frames::beat& heartbeat) const;
  /// Returns whether node time has been set back since the last tick.
  bool tick();
  /// An operator confirms the machine's clock. Error `clock_skewed` if a majority disagrees with it.
  result<void> accept();

  /// Whether node time may be used for decisions. Not on a member that has yet to compare its clock.
  [[nodiscard]] bool is_trusted() const { return is_trusted_; }
  [[nodiscard]] bool is_skewed() const { return is_skewed_; }
  [[nodiscard]] bool allows_deletion() const { return allows_deletion_; }
  /// Errors: `clock_skewed`, `recovering`. A skewed node that no majority can replace stays healthy.
  [[nodiscard]] result<void> health();
  [[nodiscard]] clock_status status();

 private:
  enum class fault : std::uint8_t { none, jumped, outvoted, disputed, differs_from_primary };

  void update();
  fault judge_alone();
  fault judge_member();
  void track_jump();
  [[nodiscard]] bool jump_corrects_start() const;
  void step_to(timestamp origin, std::string_view reason);
  [[nodiscard]] bool is_near(timestamp left, timestamp right) const;
  [[nodiscard]] duration offset() const;
  [[nodiscard]] std::string problem() const;

  supervised_clock& time_;
  const duration tolerance_;
  const note_handler notes_;
  std::function<void(const clock_sample&)> store_;
  std::atomic<bool> is_trusted_{true}, is_skewed_{false}, allows_deletion_{false};

  mutable std::mutex mutex_;
  clock_sample current_;
  const duration started_at_;  ///< monotonic, as is the next
  duration linked_at_;
  clock_votes votes_;
  std::size_t member_count_ = 0;
  timestamp last_write_;
  std::optional<clock_sample> jump_;         ///< when the current one was noticed
  std::optional<timestamp> primary_origin_;  ///< as of its last message
  unsigned dispute_ticks_ = 0;               ///< not a duration, so that a pause of the process does not count
  fault fault_ = fault::none;
  bool is_verified_ = false;  ///< another clock or an operator has confirmed node time
  bool is_follower_ = false, was_set_back_ = false, is_jump_stored_ = true;
};

}  // namespace bv::runtime
