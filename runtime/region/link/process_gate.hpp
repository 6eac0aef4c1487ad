// A copy of a node has its name, its certificate and its data, and may even announce its address. It differs in one
// way: it does not answer at the address in this node's `[region] nodes`. A process that answers there is *listed*.
//
// - A listed process replaces an unlisted one, and an earlier one at the same address.
// - Any other process waits until the link with the current one has ended.
// - A follower that has reached a name at an address first tries that address again. If nothing answers, the node may
//   have moved, and an unlisted process is admitted, unless it was ever seen alive beside the listed one.
//
// The other roles skip the last rule, because an old primary must hear of a promotion at once, wherever it runs.
//
// A restarted node that dials in looks like a copy until this node has dialed it. It gets `link_exists`, which every
// version retries silently. Only a process that is alive beside the admitted one is reported.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/schema/cluster/region.hpp"
#include "base/time.hpp"
#include "runtime/cluster/interconnect.hpp"

namespace bv::runtime::region {

inline constexpr const char* second_copy_code = "region_second_copy";

/// A node that this one does not work with, or that does not work with this one.
struct rejected_link {
  std::string name;  ///< empty if the link failed before the other node was identified
  problem reason;
  friend bool operator==(const rejected_link&, const rejected_link&) = default;
};

/// Admits one process for each node name. All times are uptimes. Not thread-safe.
class process_gate {
 public:
  /// Frames of a process that has ended may still arrive for this long.
  static constexpr duration overlap_max = std::chrono::seconds{1};
  /// How long an unlisted process waits for this node's dial. A primary that starts waits only 3 s for its links.
  static constexpr duration dial_wait_max = std::chrono::seconds{1};
  /// A rejected process is reported until this long after its last attempt.
  static constexpr duration rival_lifetime = std::chrono::seconds{15};
  static constexpr std::size_t rivals_max = 16;

  process_gate() = default;
  /// `stored` is from encode_addresses(). Its addresses that are not in `listed` are forgotten.
  process_gate(bool is_follower, bytes_view stored, std::span<const std::string> listed);

  /// `heard_at`: the last sign of life on the link with this name, if there is a link.
  /// Errors: `link_exists`, `region_second_copy`.
  result<void> admit(const node_hello& hello, const peer_process& process, std::optional<duration> heard_at,
                     duration now);

  /// Whether the admitted process of this name is listed.
  [[nodiscard]] bool is_listed(const std::string& name) const;
  [[nodiscard]] std::vector<rejected_link> rejected(duration now) const;
  /// One line `ADDRESS NAME` for each address that has answered, and `copy NAME MARK` for each known copy.
  [[nodiscard]] bytes encode_addresses() const;

 private:
  struct admitted_process {
    peer_process process;
    std::string announced_address;
  };
  struct rival {
    std::uint64_t instance = 0;
    duration first_at{}, last_at{};
    rejected_link report = {};  ///< without a code while it may be a restarted node
  };

  result<void> check_new(const node_hello& hello, const peer_process& process, std::optional<duration> heard_at,
                         duration now);
  rival& note_attempt(const std::string& name, std::uint64_t instance, duration now);

  bool is_follower_ = false;
  std::map<std::string, std::string> names_;          ///< by listed address
  std::map<std::string, admitted_process> admitted_;  ///< by name
  std::vector<rival> rivals_;
  std::vector<std::string> copies_;  ///< their stored lines, oldest first
};

}  // namespace bv::runtime::region
