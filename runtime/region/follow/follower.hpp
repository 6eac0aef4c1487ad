#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runtime/note.hpp"
#include "runtime/region/follow/follow_status.hpp"
#include "runtime/remote_log/reader.hpp"

namespace bv::runtime::region {

/// Keeps a mirror's reader on the best source, and knows the follow state. All members run on the host.
class follower {
 public:
  /// How long a source is left out after its stream has ended.
  static constexpr duration retry_delay = std::chrono::milliseconds{250};
  /// The same after `region_history_differs`. A retry changes nothing, and succeeds if the primary's log is put back.
  static constexpr duration diverged_retry_delay = std::chrono::seconds{10};

  struct settings {
    std::string name;
    std::uint64_t first_stream = 0;
    note_handler notes;
    std::function<void()> changed;  ///< status() may have changed
    std::function<void()> applied;  ///< the mirror may have a later cut
  };

  follower(mirror& copy, remote_log::host actor, settings chosen);

  /// Starts the timer.
  void start() { tick(); }
  void set_peers(std::vector<follow_peer> peers);
  void detach(bool detached);

  remote_log::reader& reader() { return reader_; }
  /// Without the lag, which depends on the time of the question, and the counters.
  [[nodiscard]] follow_status status() const;
  /// The latest follow_peer::restore_epoch of a primary whose log is known to continue this node's.
  [[nodiscard]] std::uint64_t verified_restore() const { return verified_restore_; }

 private:
  void tick();
  void reconsider();
  void on_ended(node_id source, const error& why);
  void on_progress();
  void observe_mirror();
  [[nodiscard]] const follow_peer* find_peer(node_id node) const;
  [[nodiscard]] follow_state state() const;

  mirror& copy_;
  const remote_log::host host_;
  const settings settings_;
  remote_log::reader reader_;
  std::vector<follow_peer> peers_;
  std::map<node_id, timestamp> avoided_until_;
  bool detaching_ = false, detached_ = false, verified_ = false;
  std::optional<error> divergence_, problem_;
  std::optional<reseed_report> last_reseed_;
  std::uint64_t reduced_batches_ = 0, verified_restore_ = 0;
  timestamp closed_;               ///< of the applied cut; 0 until one is complete
  bool behind_retention_ = false;  ///< from the first reduced batch until a cut with `reseed_end_` is applied
  std::vector<log_position> reseed_end_;
};

}  // namespace bv::runtime::region
