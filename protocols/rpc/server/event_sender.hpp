#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>

#include "protocols/rpc/event_loop.hpp"
#include "protocols/rpc/node_client.hpp"
#include "protocols/rpc/rpc.capnp.h"
#include "protocols/rpc/server/limits.hpp"

namespace bv::rpc {

/// Tells a client's Follower what is committed, the next page when he has answered the last.
/// If he is slow, the log is not followed until he has caught up, and then read on from where
/// he is: so a follower costs a few pages of memory however slow he is. On the loop's thread.
class event_sender : public std::enable_shared_from_this<event_sender> {
 public:
  event_sender(event_loop& loop, std::shared_ptr<node_client> node, follow_request what, wire::Follower::Client to,
               const limits& bounds);

  /// Follows from where the client is. Once, and then by itself.
  void begin();

 private:
  /// How many pages one following may still hand over; the log's reader is quicker than the loop, and must not fill it.
  class allowance;

  void take(std::uint64_t round, result<followed_events> got);
  void rest(std::uint64_t round);
  void tell();
  kj::Promise<void> tell_what_waits();
  kj::Promise<void> send(const followed_events& page);

  event_loop& loop_;
  const std::shared_ptr<node_client> node_;
  follow_request what_;  // `after`: behind what waits
  wire::Follower::Client to_;
  const std::size_t pages_waiting_max_;
  std::deque<followed_events> waiting_;
  std::optional<error> end_;
  bool telling_ = false, resting_ = false;
  std::shared_ptr<allowance> allowed_;
  std::uint64_t round_ = 0;  // of following: what comes of an earlier one is passed over
  kj::Promise<void> told_ = kj::READY_NOW;
  std::shared_ptr<void> following_;  // last: it goes first
};

}  // namespace bv::rpc
