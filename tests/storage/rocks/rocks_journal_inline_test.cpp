// The journal and threads that have inline_turns.
// covers: storage/rocks/rocks_journal_writer.cpp
#include <future>

#include "base/threads/inline_turns.hpp"
#include "tests/storage/rocks/damage.hpp"

namespace bv::storage {
namespace {

TEST_CASE("rocks journal: a batch that is appended in an inline turn is written") {
  node n;
  n.must_open();
  for (std::uint64_t i = 1; i <= 3; ++i) {
    inline_turns turns;
    n.append(i);
    turns.run();
    REQUIRE(n.heard.wait_for(node::shard, log_index{i}));
  }
}

TEST_CASE("rocks journal: the writer accepts inline turns only while nothing else is expected") {
  struct probe final : journal_listener {
    void on_durable(shard_id, log_index) override { accepted.set_value(inline_turns::accepts()); }
    void on_failed(shard_id, log_index, const error& why) override { FAIL_CHECK(describe(why)); }
    std::promise<bool> accepted;
  } idle, busy;
  node n;
  n.must_open();
  n.now.log->listen(node::shard, idle);
  n.now.log->listen(node::other, busy);
  n.append(1);
  CHECK(idle.accepted.get_future().get());
  n.now.log->expect(+1);
  n.append(1, node::other);
  CHECK_FALSE(busy.accepted.get_future().get());
  n.now.log->expect(-1);
}

TEST_CASE("rocks journal: a small commit waits 2 ms for what is expected, however fast the disk is") {
  node n;
  n.must_open();
  n.now.log->expect(+1);
  const auto began = std::chrono::steady_clock::now();
  n.fill(1, 1);
  CHECK(std::chrono::steady_clock::now() - began >= std::chrono::milliseconds{2});
  n.now.log->expect(-1);
}

}  // namespace
}  // namespace bv::storage
