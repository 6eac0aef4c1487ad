#include "protocols/rpc/server/client_stream.hpp"

#include <kj/debug.h>

namespace bv::rpc {
namespace {

/// Only while a client is too slow.
constexpr auto between_looks = 5 * kj::MILLISECONDS;

}  // namespace

client_stream::client_stream(kj::Own<kj::AsyncIoStream> socket, const limits& bounds, kj::Timer& timer)
    : bounds_(bounds), timer_(timer), socket_(kj::mv(socket)), messages_(socket_) {}

kj::Promise<void> client_stream::until_answers_are_read() {
  if (network_->getCurrentQueueSize() <= bounds_.answers_waiting_bytes_max) return kj::READY_NOW;
  return timer_.afterDelay(between_looks).then([this] { return until_answers_are_read(); });
}

kj::Promise<kj::Maybe<capnp::MessageReaderAndFds>> client_stream::tryReadMessage(kj::ArrayPtr<kj::AutoCloseFd> fds,
                                                                                 capnp::ReaderOptions options,
                                                                                 kj::ArrayPtr<capnp::word> scratch) {
  options.traversalLimitInWords = bounds_.message_size_bytes_max / sizeof(capnp::word);
  if (!introduced_) {
    KJ_REQUIRE(++greeting_messages_ <= bounds_.greeting_messages_max, "too many messages before hello");
    // The hello that came just now is answered first: what follows it may be larger.
    return kj::evalLast([this, fds, options, scratch]() mutable {
      if (!introduced_) options.traversalLimitInWords = bounds_.greeting_size_bytes_max / sizeof(capnp::word);
      return messages_.tryReadMessage(fds, options, scratch);
    });
  }
  if (network_->getCurrentQueueSize() <= bounds_.answers_waiting_bytes_max)
    return messages_.tryReadMessage(fds, options, scratch);
  return until_answers_are_read().then(
      [this, fds, options, scratch] { return messages_.tryReadMessage(fds, options, scratch); });
}

kj::Promise<void> client_stream::writeMessage(kj::ArrayPtr<const int> fds,
                                              kj::ArrayPtr<const kj::ArrayPtr<const capnp::word>> segments) {
  return messages_.writeMessage(fds, segments);
}

kj::Promise<void> client_stream::writeMessages(
    kj::ArrayPtr<kj::ArrayPtr<const kj::ArrayPtr<const capnp::word>>> messages) {
  return messages_.writeMessages(messages);
}

}  // namespace bv::rpc
