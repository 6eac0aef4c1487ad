#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <string_view>

#include "protocols/grpc/calls/outflow.hpp"
#include "protocols/http/reply.hpp"
#include "protocols/http/typed/operation_counts.hpp"

namespace bv::grpc {

/// What all calls of a server share; it outlives them.
struct call_limits {
  open_streams& streams;
  std::atomic<std::size_t> message_size_bytes_max;  ///< a reload changes it
  std::size_t stream_buffer_bytes_max;
};

/// What a method does with a client's messages, if he may send several. On his connection's thread: the next comes when all
/// that was sent has left.
struct dialog {
  std::function<void(std::string_view message)> hear;
  std::function<void()> end;  ///< he sends no more
};

/// The right to answer one call, once, from any thread. Copies stand for the same answer.
struct call {
  http::reply answer;
  const call_limits* bounds;
  http::operation_counts::counter* counted;
  form as = form::native;
  bool sends_gzip = false, packs = false;  ///< its client may pack his messages; we pack ours
  time_point begun = std::chrono::steady_clock::now(), deadline = no_deadline;

  /// The deadline for the node; 0 if its own is the nearer one.
  [[nodiscard]] timestamp node_deadline() const;

  /// What a method has to say; `fields` and `how.more` are "name: value\r\n" each.
  struct outcome {
    std::string message = {};
    std::string fields = {};
    status how = {};
  };
  /// One message. `make` runs on the connection's thread.
  void send(std::function<result<outcome>()> make) const;
  void fail(const error& why) const;

  /// An answer that goes on. `changed` and `look`: as http::stream and open_streams have them.
  using opener =
      std::function<result<outflow>(std::function<void()> changed, std::function<void(const outflow&)> look)>;
  /// `begin` runs on the connection's thread, and opens it. It may add to the head.
  void stream(std::function<result<void>(const opener& open, http::response& head)> begin) const;

  /// A stream both ways. `first`: what has come of the body, all of it if `whole`.
  void talk(unframer messages, std::string first, bool whole,
            std::function<dialog(const outflow&, http::response& head)> make) const;
};

/// The answer to a call that has no message.
http::response refusal_in(form as, const error& why);

}  // namespace bv::grpc
