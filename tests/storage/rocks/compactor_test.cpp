// covers: storage/rocks/log/log_db_blocks.cpp storage/rocks/log/log_db_rewrite.cpp
#include "storage/rocks/compactor.hpp"

#include <doctest/doctest.h>

#include <thread>

#include "storage/rocks/rocks_journal.hpp"
#include "tests/storage/compaction/model_log.hpp"
#include "tests/storage/rocks/damage.hpp"

namespace bv::storage {
namespace {

struct filled_node : node {
  model_log model;
  std::mt19937_64 random{1};

  explicit filled_node(std::size_t count, std::size_t size = 500) {
    opens_corrupt = true;
    must_open();
    add(count, size);
  }
  void add(std::size_t count, std::size_t size = 500) {
    for (; count > 0; --count) {
      const auto batch = model.add(random, "cart", 1, size);
      now.log->append(shard, model.last(), batch);
    }
    REQUIRE(heard.wait_for(shard, model.last()));
  }
  log_index compacted() { return dynamic_cast<rocks_journal&>(*now.log).database().compacted(shard); }
  void compact_through(std::uint64_t index) {
    now.log->allow_compaction(shard, model.last());
    while (compacted().value < index) std::this_thread::yield();
  }
  void reopen() {
    REQUIRE(now.close());
    must_open();
  }
  std::size_t blob_bytes() const {
    std::size_t size_bytes = 0;
    for (const auto& path : files(log(), ".blob")) size_bytes += std::filesystem::file_size(path);
    return size_bytes;
  }
};

}  // namespace

TEST_CASE("compactor: new batches are compressed before they reach a blob file") {
  filled_node one(1);
  one.compact_through(0);
  one.add(4000);
  one.compact_through(3800);
  one.reopen();
  CHECK(one.model.check(*one.now.log, node::shard) == 4001);
  CHECK(one.blob_bytes() < 4000 * 250);
}

TEST_CASE("compactor: a log stays in data format 1 until compaction is allowed") {
  filled_node one(1000);
  REQUIRE(one.now.log->replace(node::shard, one.model.expire(1, 500)));
  CHECK(one.model.check(*one.now.log, node::shard) == 1000);
  CHECK(one.compacted() == log_index{});
}

TEST_CASE("compactor: a conversion continues after each kill, merges reduced batches and frees the old files") {
  filled_node one(24'000);
  REQUIRE(one.now.log->replace(node::shard, one.model.expire(1, 3000)));
  one.reopen();
  const auto before = one.blob_bytes();
  for (const std::uint64_t index : {1, 4000}) {
    one.compact_through(index);
    one.kill();
    one.must_open();
    one.model.check(*one.now.log, node::shard);
  }
  one.compact_through(23'800);
  while (!one.noted("compressed the log")) std::this_thread::yield();
  CHECK(one.noted("compressing the log: "));
  one.reopen();
  CHECK(one.model.check(*one.now.log, node::shard) == 21'001);
  CHECK(one.blob_bytes() < before / 2);
}

TEST_CASE("compactor: a corrupt block is reported whole, and repaired with single batches") {
  filled_node one(2000);
  one.compact_through(1800);
  one.reopen();
  const auto blobs = files(one.log(), ".blob").back();
  REQUIRE(one.now.close());
  flip(blobs, std::filesystem::file_size(blobs) / 4);
  one.must_open();
  const auto seen = *one.now.log->survey(node::shard, {}, std::size_t{1} << 30);
  REQUIRE(seen.corrupt.size() == 1);
  const auto first = seen.corrupt.front(), last = seen.corrupt_through.at(first);
  CHECK(one.now.log->read(node::shard, log_index{first.value - 1}, 1));
  CHECK(one.now.log->read(node::shard, last.next(), 1));
  for (auto index = first; index <= last; index = index.next()) {
    CHECK(one.now.log->read(node::shard, index, 1).error().code == "journal_corrupt");
    REQUIRE(one.now.log->repair(node::shard, {{index, one.model.batches[index.value - 1]}}, one.model.last()));
  }
  one.now.log->allow_compaction(node::shard, {});
  REQUIRE(one.now.log->replace(node::shard, one.model.expire(last.value - 5, last.value + 5)));
  CHECK(one.model.check(*one.now.log, node::shard) == 1990);
}

TEST_CASE("compactor: a corrupt last block does not shorten the log") {
  filled_node one(500);
  one.compact_through(500);
  REQUIRE(one.now.close());
  const auto blobs = files(one.log(), ".blob").back();
  flip(blobs, std::filesystem::file_size(blobs) - 200);
  one.must_open();
  CHECK_FALSE(one.now.log->bounds(node::shard).sound);
  CHECK(one.now.log->bounds(node::shard).last == log_index{500});
}

TEST_CASE("compactor: after a scrub, no block in the files has a replaced record") {
  filled_node one(2000);
  one.compact_through(1800);
  one.reopen();
  REQUIRE(one.now.log->replace(node::shard, one.model.expire(1, 2000)));
  REQUIRE(one.now.log->scrub());
  CHECK(one.blob_bytes() < 2000 * 40);
}

}  // namespace bv::storage
