#pragma once

#include "protocols/cluster/link_world.hpp"

namespace bv::cluster {

/// Keeps a node's certificate equal to the one in its files: loads new ones, makes the links reconnect with them one
/// at a time, and warns before the current one expires. Io thread.
class certificate_watch {
 public:
  static constexpr auto warned_before = std::chrono::hours(24 * 14), warned_every = std::chrono::hours(24);
  /// Handshakes look at the files too, but no oftener.
  static constexpr milliseconds looked_at_every{1000};

  explicit certificate_watch(link_world& world) : world_(world) {}

  void before_handshake(instant now) { look(now, looked_at_every); }
  void tick(instant now);

 private:
  void look(instant now, milliseconds at_least);
  void warn(instant now);

  link_world& world_;
  instant warned_{}, remade_{};
};

}  // namespace bv::cluster
