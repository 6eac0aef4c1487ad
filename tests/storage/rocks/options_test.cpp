#include "storage/rocks/options.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include <map>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace bv::test::memtables {
namespace {

using rows = std::map<std::string, std::string>;

/// Keys repeat, are prefixes of each other, have bytes above 127, and have sizes that take one or two bytes to encode.
std::string any_key(std::mt19937_64& random) {
  constexpr std::string_view alphabet("\x00\x7f\x80\xff", 4);
  std::string key(random() % 4 == 0 ? 118 : 0, 'k');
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
  for (const auto& [key, value] : expected) {
    std::string found;
    REQUIRE(db.Get(options, key, &found).ok());
    CHECK(found == value);
  }
}

TEST_CASE("memtable: scans, reads and snapshots agree with a sorted map, before and after a flush") {
  const std::unique_ptr<rocksdb::Env> env(rocksdb::NewMemEnv(rocksdb::Env::Default()));
  const auto options = storage::derived_database_options(env.get());
  rocksdb::DB* opened = nullptr;
  REQUIRE(rocksdb::DB::Open(options, "/db", &opened).ok());
  const std::unique_ptr<rocksdb::DB> db(opened);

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

}  // namespace
}  // namespace bv::test::memtables
