#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "protocols/edge/door/door.hpp"

namespace bv::caf_gateway {

/// Event envelopes, and the cursor after them.
using event_batch = std::tuple<std::vector<std::string>, std::string>;

/// A bounded buffer between the hub and a client. Clients fetch events with requests, because a CAF program always
/// reads its socket into mailboxes without a bound: TCP would not slow down pushed events. While the buffer is full,
/// the subscription falls behind, and the hub later reads the missed events from the log. Event loop only.
class subscription {
 public:
  /// `on_ready` is called on the hub's thread when take() has something. Error `too_many_streams`.
  static result<std::unique_ptr<subscription>> open(edge::door& door, const edge::clearance& events,
                                                    const runtime::log_cursor& after, std::function<void()> on_ready);
  ~subscription();

  /// The buffered events, a new cursor without events, or the error that ended the subscription. Nothing if the
  /// client has to wait.
  std::optional<result<event_batch>> take();
  /// Discards the buffered events; take() returns `why` from now on.
  void end(const error& why);

 private:
  struct buffer;
  class buffer_writer;
  explicit subscription(std::shared_ptr<buffer> shared) : buffer_(std::move(shared)) {}

  const std::shared_ptr<buffer> buffer_;
  std::function<void()> notify_hub_ = [] {};
};

}  // namespace bv::caf_gateway
