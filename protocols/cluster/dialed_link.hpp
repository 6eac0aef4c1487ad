#pragma once

#include <memory>
#include <string>

#include "protocols/cluster/channel/status.hpp"
#include "protocols/cluster/link_world.hpp"

namespace bv::cluster {

/// Dials one address again and again, and owns the connection that results. Io thread.
///
///            the handshake succeeds               the node is linked by another connection
///   dialing --------------------------> up      dialing ------------------------------> spare
///    ^   | fails, is refused             |         ^     that link ends, spare_retry      |
///    |   v                               | ends    +--------------------------------------+
///   waiting <----------------------------+       dialing ---> own: for good
///      backoff_min … backoff_max, drawn; or hurry
class dialed_link {
 public:
  virtual ~dialed_link() = default;

  /// Whether it goes on being dialed; a link that is up stays until it ends.
  virtual void list(bool wanted) = 0;
  virtual void tick(instant now) = 0;
  /// Parted with a node: dials if it waited for that.
  virtual void parted(runtime::node_id node) = 0;
  /// Dials now, if it pauses because nobody was there.
  virtual void hurry() = 0;
  /// Ends all; nobody is told.
  virtual void stop() = 0;
  /// It is not wanted, and there is nothing left of it.
  [[nodiscard]] virtual bool over() const = 0;
  [[nodiscard]] virtual const dialed_status& status() const = 0;
};

/// Begins to dial.
std::shared_ptr<dialed_link> dial(link_world& world, std::string address);

}  // namespace bv::cluster
