#include <doctest/doctest.h>
#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include <atomic>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "storage/rocks/options.hpp"

namespace bv::test::memtables {
namespace {

using rows = std::map<std::string, std::string>;

/// Keys repeat, are prefixes of each other, have bytes above 127, differ on both sides of a word's end, and have sizes
/// that take one or two bytes to encode.
std::string any_key(std::mt19937_64& random) {
  constexpr std::string_view alphabet("\x00\x7f\x80\xff", 4);
  std::string key(random() % 2 == 0 ? 0 : 6 + random() % 2 * 112, 'k');
  for (auto count = random() % 4; count > 0; --count) key += alphabet[random() % alphabet.size()];
  return key;
}

void check_contents(rocksdb::DB& db, const rocksdb::Snapshot* snapshot, const rows& expected) {
  rocksdb::ReadOptions options;
  options.snapshot = snapshot;
  using listing = std::vector<std::pair<std::string, std::string>>;
  listing scanned;
  const std::unique_ptr<rocksdb::Iterator> cursor(db.NewIterator(options));
  for (cursor->SeekToFirst(); cursor->Valid(); cursor->Next())
    scanned.emplace_back(cursor->key().ToString(), cursor->value().ToString());
  CHECK((scanned == listing(expected.begin(), expected.end())));
  scanned.clear();
  for (cursor->SeekToLast(); cursor->Valid(); cursor->Prev())
    scanned.emplace_back(cursor->key().ToString(), cursor->value().ToString());
  CHECK((scanned == listing(expected.rbegin(), expected.rend())));

  std::mt19937_64 random(11);
  for (int i = 0; i < 300; ++i) {
    const auto key = any_key(random);
    std::string value;
    REQUIRE(db.Get(options, key, &value).ok() == expected.contains(key));
    if (expected.contains(key)) CHECK(value == expected.at(key));
    const auto lower = expected.lower_bound(key), upper = expected.upper_bound(key);
    cursor->Seek(key);
    REQUIRE(cursor->Valid() == (lower != expected.end()));
    if (cursor->Valid()) CHECK(cursor->key().ToString() == lower->first);
    cursor->SeekForPrev(key);
    REQUIRE(cursor->Valid() == (upper != expected.begin()));
    if (cursor->Valid()) CHECK(cursor->key().ToString() == std::prev(upper)->first);
  }
}

struct memory_database {
  memory_database() {
    rocksdb::DB* opened = nullptr;
    REQUIRE(rocksdb::DB::Open(storage::derived_database_options(env.get()), "/db", &opened).ok());
    db.reset(opened);
  }
  const std::unique_ptr<rocksdb::Env> env{rocksdb::NewMemEnv(rocksdb::Env::Default())};
  std::unique_ptr<rocksdb::DB> db;
};

TEST_CASE_FIXTURE(memory_database, "memtable: scans, reads and snapshots agree with a sorted map, also after a flush") {
  std::mt19937_64 random(7);
  rows current;
  const auto change = [&] {
    for (int i = 0; i < 1000; ++i) {
      const auto key = any_key(random);
      if (random() % 4 == 0) {
        current.erase(key);
        REQUIRE(db->Delete({}, key).ok());
      } else {
        current[key] = std::to_string(random());
        REQUIRE(db->Put({}, key, current[key]).ok());
      }
    }
    // In ascending order, each insert starts its search at the previous one.
    for (auto& [key, value] : current)
      if (random() % 3 == 0) REQUIRE(db->Put({}, key, value += '+').ok());
  };
  change();
  const auto earlier = current;
  const auto* const snapshot = db->GetSnapshot();
  change();
  for (const bool flushed : {false, true}) {
    CAPTURE(flushed);
    if (flushed) REQUIRE(db->Flush({}).ok());
    check_contents(*db, nullptr, current);
    check_contents(*db, snapshot, earlier);
  }
  db->ReleaseSnapshot(snapshot);
}

TEST_CASE_FIXTURE(memory_database, "memtable: a reader finds every written key while more are inserted") {
  constexpr std::uint64_t count = 5000;
  const auto key_of = [](std::uint64_t number) { return std::to_string(number * 2654435761U % 1000003); };
  std::atomic<std::uint64_t> written{0};
  std::uint64_t missed = 0;
  std::thread reader([&] {
    std::mt19937_64 random(7);
    std::string value;
    for (std::uint64_t known = 0; known < count; known = written)
      if (known > 0 && !db->Get({}, key_of(random() % 2 == 0 ? known - 1 : random() % known), &value).ok()) ++missed;
  });
  for (; written < count; ++written) CHECK(db->Put({}, key_of(written), "").ok());
  reader.join();
  CHECK(missed == 0);
}

}  // namespace
}  // namespace bv::test::memtables
