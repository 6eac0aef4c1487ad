#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

/// When a fault occurs, and the roles by which it can name a node.
namespace bv::sim {

/// Exactly one of `at`, `on_event`, `on_write` and `on_probe` is set.
struct trigger {
  std::optional<duration> at;  ///< after the world's beginning

  struct event_match {
    std::string type;       ///< "saga.stepDone": aggregate type and event
    std::string id_prefix;  ///< how the entity's id begins ("checkout-"), or empty
    std::string field;      ///< a top-level field of the event, or empty
    std::string value;      ///< what it must be, as JSON has it
    std::uint32_t nth = 1;  ///< the how manieth time, from 1
    friend bool operator==(const event_match&, const event_match&) = default;
  };
  std::optional<event_match> on_event;  ///< once such an event is committed

  enum class write_moment {
    before,  ///< it never reaches the disk
    torn,    ///< part of it does (tier rocks; in tier memory as before)
    after    ///< it is on the disk, but nobody was told
  };
  struct journal_write {
    /// Which of that node's writes, counted from 1 since the world's beginning, over restarts.
    std::uint64_t number = 1;
    write_moment moment = write_moment::before;
    friend bool operator==(const journal_write&, const journal_write&) = default;
  };
  std::optional<journal_write> on_write;  ///< only for crash, disk_full and disk_error

  duration then_after{};  ///< this long after the event or probe

  struct probe_match {
    std::string name;       ///< one of known_probes() (probes.hpp)
    std::uint32_t nth = 1;  ///< counted from 1 since the scenario's start, over all nodes and shards
    friend bool operator==(const probe_match&, const probe_match&) = default;
  };
  std::optional<probe_match> on_probe = {};  ///< once the run reaches that state
  friend bool operator==(const trigger&, const trigger&) = default;
};

// A role takes the place of a node's number, or of the end of a link. It refers to the shard of the triggering event or
// probe, or else to the first shard, and is resolved when the fault occurs.

/// The shard's leader. Needs a cluster.
inline constexpr std::uint16_t the_leader = 0xffff;
/// Of the running members that do not lead the shard, the one that has committed the least of it. Needs a cluster.
inline constexpr std::uint16_t the_follower = 0xfffe;
/// The node that reached the probe. Needs trigger::on_probe.
inline constexpr std::uint16_t the_reporter = 0xfffd;

inline constexpr std::string_view leader_name = "leader", follower_name = "follower", reporter_name = "reporter";
/// As the end of a link: all nodes but the other end.
inline constexpr std::string_view others_name = "others";

constexpr bool is_role(std::uint16_t node) { return node >= the_reporter; }

constexpr std::optional<std::uint16_t> role_named(std::string_view name) {
  if (name == leader_name) return the_leader;
  if (name == follower_name) return the_follower;
  if (name == reporter_name) return the_reporter;
  return std::nullopt;
}

/// "n1" for 0, or the name of a role.
inline std::string target_name(std::uint16_t node) {
  if (!is_role(node)) return "n" + std::to_string(node + 1);
  return std::string(node == the_leader ? leader_name : node == the_follower ? follower_name : reporter_name);
}

}  // namespace bv::sim
