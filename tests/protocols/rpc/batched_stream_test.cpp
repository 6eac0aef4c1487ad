#include "protocols/rpc/batched_stream.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <memory>
#include <random>
#include <string>

namespace rpc_tests {

using namespace bv;
using rpc::batched_stream;

namespace {

/// Two ends of a pipe, each in batches; on this thread's own loop.
struct pipe_world {
  kj::AsyncIoContext io = kj::setupAsyncIo();
  kj::TwoWayPipe pipe = io.provider->newTwoWayPipe();
  kj::Own<batched_stream> here = kj::heap<batched_stream>(kj::mv(pipe.ends[0])),
                          there = kj::heap<batched_stream>(kj::mv(pipe.ends[1]));
};

}  // namespace

TEST_CASE("batched stream: whatever the pieces, the other end reads the same bytes, and then the end") {
  pipe_world world;
  std::mt19937 chance(3);
  const auto piece_size = [&] { return std::size_t{1} << (chance() % 19); };
  std::string sent, got;
  kj::Promise<void> writing = kj::READY_NOW;
  for (int i = 0; i < 200; ++i) {
    const auto piece = std::make_shared<std::string>(piece_size(), static_cast<char>('a' + i % 26));
    sent += *piece;
    writing = writing.then([&world, piece] { return world.here->write(piece->data(), piece->size()); });
  }
  writing = writing.then([&] { world.here->shutdownWrite(); }).eagerlyEvaluate(nullptr);
  std::string into(std::size_t{1} << 19, '\0');
  for (;;) {
    const auto most = piece_size(), least = std::size_t{1} + chance() % most;
    const auto size = world.there->tryRead(into.data(), least, most).wait(world.io.waitScope);
    CHECK(size <= most);
    got.append(into, 0, size);
    if (size < least) break;
  }
  CHECK((got == sent));
  writing.wait(world.io.waitScope);
  CHECK(world.here->is_flushed());
}

TEST_CASE("batched stream: a writer waits when nobody reads, and hears when nobody will") {
  pipe_world world;
  const std::string piece(100'000, 'x');
  int written = 0;
  std::function<kj::Promise<void>()> write_on = [&]() -> kj::Promise<void> {
    return world.here->write(piece.data(), piece.size()).then([&]() -> kj::Promise<void> {
      ++written;
      return write_on();
    });
  };
  auto writing = write_on();
  CHECK_FALSE(writing.poll(world.io.waitScope));
  CHECK(written < 100);
  CHECK_FALSE(world.here->is_flushed());
  world.there = nullptr;
  CHECK_THROWS_AS(writing.wait(world.io.waitScope), kj::Exception);
}

}  // namespace rpc_tests
