#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "base/result.hpp"

namespace bv::tools {

/// What is to be done about a node that will not serve again by itself.
enum class remedy {
  none,
  end,         ///< the cluster has removed it, for ever
  fail,        ///< its config or its folder is another node's: why it is not ready says how
  start_again  ///< its disk was full and has room: a start finds out what of the journal is there, and goes on behind that
};

/// Looks after a running node, over its starts in one process. One thread.
class caretaker {
 public:
  using instant = std::chrono::steady_clock::time_point;
  /// `has_room`: whether the node's disk has enough of it for a start and what follows. `changed`
  /// hears of it when the node becomes ready, or does not serve for another reason than before.
  caretaker(std::function<bool()> has_room, std::function<void(const result<void>& ready)> changed)
      : has_room_(std::move(has_room)), changed_(std::move(changed)) {}

  /// To be asked a few times a second; `ready` as running_node's.
  [[nodiscard]] remedy look(const result<void>& ready, instant now);

 private:
  /// Members that are a little behind may refuse one that has just joined.
  static constexpr std::chrono::seconds removed_for_at_least{3};
  /// Room that is there for a moment only is somebody else's.
  static constexpr std::chrono::seconds room_for_at_least{1};
  /// A disk that is full again soon is not tried for ever at the same pace.
  static constexpr std::chrono::seconds pause_min{1}, pause_max{60};

  const std::function<bool()> has_room_;
  const std::function<void(const result<void>&)> changed_;
  std::optional<std::string> code_;  ///< why it did not serve at the last look; empty: it did
  std::optional<instant> since_;     ///< that, and for a full disk, there is room
  std::optional<instant> started_again_;
  std::chrono::nanoseconds pause_ = pause_min;
};

/// Whether `folder`'s disk has room for a node to start and to write for a while.
bool has_room_for_a_node(const std::string& folder);

}  // namespace bv::tools
