#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/cluster/region.hpp"
#include "base/time.hpp"
#include "runtime/cluster/interconnect.hpp"
#include "runtime/region/link/process_gate.hpp"

namespace bv::runtime::region {

/// The last byte of a frame on a region link. It says which part of the node the rest is for.
enum class channel : std::uint8_t { standing, log };

inline bytes seal(channel kind, bytes payload) {
  payload.push_back(static_cast<char>(kind));
  return payload;
}

/// `NODE.REGION`: a node's name on the region links and in its certificate.
inline std::string link_name(std::string_view node, std::string_view region) {
  return std::string(node).append(".").append(region);
}
/// The node ID that stands for a name. Never 0.
node_id link_id(std::string_view name);

/// A linked node of either region whose standing has arrived.
struct peer {
  node_id id;
  std::string name;  ///< see link_name()
  region::standing standing;
  bool silent = false;  ///< the link is up, but no frame has arrived for a second
  bool listed = false;  ///< see process_gate.hpp
};

/// Whether a standing has changed in a way that other nodes act on at once, unlike its lag.
bool is_news(const standing& before, const standing& now);

/// Why two nodes cannot be in the same pair of regions: `region_mismatch`. Nothing of such a node is used.
std::optional<problem> find_mismatch(const standing& own, const standing& other);
/// Why neither of two nodes can follow the other: `feature_level_too_low`, `region_two_primaries`, or
/// `region_mismatch` for a missing aggregate type. Their standings are still used, so that a fence always takes effect.
std::optional<problem> find_conflict(const standing& own, const standing& other);

/// How long a node that has started waits for the other region before it serves without it.
inline constexpr duration linking_wait_max = std::chrono::seconds{3};
/// Whether a restarted primary has waited enough for news of a promotion. A majority of the other region would know of
/// one, and a sibling that serves has waited already. `waited` is the time since the links were started.
bool may_resume_as_primary(const stored& own, const std::vector<peer>& linked, duration waited);

/// Receives from the region links: keeps each node's last standing, and passes on the frames of accepted nodes.
/// Threads: any.
class peers final : public interconnect_listener {
 public:
  static constexpr duration silence_max = std::chrono::seconds{1};
  /// A rejected link is dialed again, so its reason is shown until this long after the last attempt.
  static constexpr duration refusal_lifetime = std::chrono::seconds{15};
  static constexpr std::size_t refusals_max = 16;

  /// Called on the links' thread. None may block.
  struct handlers {
    std::function<duration()> uptime;
    std::function<void()> changed;  ///< a link, or a standing that is_news()
    std::function<void(node_id, bytes, frame_credit)> log_frame;
    std::function<void(node_id)> link_down;
    /// A node's wall clock when it sent the standing that has just arrived.
    std::function<void(node_id, timestamp)> clock_reading = [](node_id, timestamp) {};
  };
  struct snapshot {
    std::vector<node_id> linked;
    std::vector<peer> accepted;  ///< by name
    std::vector<rejected_link> rejected;
    bytes addresses = {};  ///< see process_gate::encode_addresses()
  };

  /// `identity`: the fields of this node's standing that find_mismatch() compares.
  peers(standing identity, handlers calls) : identity_(std::move(identity)), calls_(std::move(calls)) {}

  /// Before the links start.
  void set_gate(process_gate gate) { gate_ = std::move(gate); }
  [[nodiscard]] snapshot now() const;

  result<void> admit(const node_hello& other) override;
  result<void> admit_process(const node_hello& other, const peer_process& process) override;
  void on_refused(const error& why) override;
  void on_link_up(const node_hello& to) override;
  void on_link_down(node_id to) override;
  void on_frame(node_id from, bytes frame, frame_credit credit = {}) override;

 private:
  struct link {
    std::string name;
    std::optional<standing> last = {};
    std::optional<problem> mismatch = {};
    duration heard_at{};
  };
  struct refusal {
    problem reason;
    duration at{};
  };

  /// Returns whether handlers::changed is due.
  bool take_standing(node_id from, bytes_view payload);
  /// Whether the node is accepted. The frame counts against silence, because standings queue behind the log.
  bool take_log_frame(node_id from);

  const standing identity_;
  const handlers calls_;
  mutable std::mutex mutex_;
  std::map<node_id, link> links_;
  std::vector<refusal> refusals_;
  process_gate gate_;
};

/// A copy of the primary can also run under a name that is free. If a follower hears from two clusters of the primary
/// region, it keeps the one that is listed, or else the one with its own history, and rejects the other's nodes.
void reject_second_cluster(const standing& own, peers::snapshot& seen);

}  // namespace bv::runtime::region
