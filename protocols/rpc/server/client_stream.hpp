#pragma once

#include <capnp/rpc-twoparty.h>
#include <capnp/serialize-async.h>

#include "protocols/rpc/batched_stream.hpp"
#include "protocols/rpc/server/limits.hpp"

namespace bv::rpc {

/// The messages of one client, as many and as large as he may send: few and small ones until he
/// has introduced himself, and none while he leaves too many answers unread. On the loop's thread.
class client_stream final : public capnp::MessageStream {
 public:
  client_stream(kj::Own<kj::AsyncIoStream> socket, const limits& bounds, kj::Timer& timer);

  /// Whether the kernel has all that was written.
  [[nodiscard]] bool is_flushed() const { return socket_.is_flushed(); }

  /// Where answers wait; before anything is read.
  void answers_in(capnp::TwoPartyVatNetwork& network) { network_ = &network; }
  void introduced() { introduced_ = true; }

  kj::Promise<kj::Maybe<capnp::MessageReaderAndFds>> tryReadMessage(kj::ArrayPtr<kj::AutoCloseFd> fds,
                                                                    capnp::ReaderOptions options,
                                                                    kj::ArrayPtr<capnp::word> scratch) override;
  kj::Promise<void> writeMessage(kj::ArrayPtr<const int> fds,
                                 kj::ArrayPtr<const kj::ArrayPtr<const capnp::word>> segments) override;
  kj::Promise<void> writeMessages(kj::ArrayPtr<kj::ArrayPtr<const kj::ArrayPtr<const capnp::word>>> messages) override;
  kj::Maybe<int> getSendBufferSize() override { return messages_.getSendBufferSize(); }
  kj::Promise<void> end() override { return messages_.end(); }

 private:
  kj::Promise<void> until_answers_are_read();

  const limits& bounds_;
  kj::Timer& timer_;
  batched_stream socket_;
  capnp::AsyncIoMessageStream messages_;
  capnp::TwoPartyVatNetwork* network_ = nullptr;
  bool introduced_ = false;
  std::size_t greeting_messages_ = 0;
};

}  // namespace bv::rpc
