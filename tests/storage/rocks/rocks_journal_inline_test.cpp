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

}  // namespace
}  // namespace bv::storage
