#pragma once

#include <chrono>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::cluster {

using instant = std::chrono::steady_clock::time_point;

/// The protocol on a channel after the handshake. Io thread.
class carrier {
 public:
  virtual ~carrier() = default;
  virtual void on_bytes(bytes_view data) = 0;
  /// What to write next, valid until the next call; the previous write is complete. Empty: nothing for now.
  virtual bytes_view next_write() = 0;
  virtual void tick(instant now) = 0;
  /// Stops taking frames, delivers those that are queued, and then ends the channel with `why`.
  virtual void drain(const error& why) = 0;
  /// Ends the channel with `why`, and tells the peer if the protocol can.
  virtual void reject(const error& why) = 0;
  /// The channel has ended, and must not be used any more. The last call.
  virtual void on_ended(const error& why) = 0;
};

}  // namespace bv::cluster
