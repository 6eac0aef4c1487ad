// covers: storage/rocks/log/log_db_write.cpp
// Damage outside the write-ahead log: gaps, blobs, tables, missing files.
// covers: storage/rocks/log/log_db_corruption.cpp storage/rocks/files/data_folder.cpp
#include "storage/rocks/log_db.hpp"

#include "storage/rocks/log_keys.hpp"
#include "storage/rocks/options.hpp"
#include "tests/storage/rocks/damage.hpp"

namespace bv::storage {
namespace {

constexpr shard_id only_shard{0};

store_options options_of(const scratch_folder& folder) {
  store_options options;
  options.folder = folder.path;
  options.shards = 1;
  return options;
}

void put(log_db& db, std::uint64_t index, const bytes& data) {
  db.begin();
  db.put_batch(only_shard, log_index{index}, data);
  REQUIRE(db.write(true));
}

}  // namespace

TEST_CASE("log: a gap in the indexes refuses to open and names the missing batch") {
  for (const bool flushed : {false, true}) {
    scratch_folder folder;
    {
      auto db = *log_db::open(options_of(folder));
      for (const std::uint64_t i : {1, 2, 4, 5}) put(*db, i, simple_batch(i, i));
      if (flushed) REQUIRE(db->flush());
    }
    const auto opened = log_db::open(options_of(folder));
    REQUIRE_FALSE(opened);
    CHECK(opened.error().code == "journal_corrupt");
    CHECK(opened.error().context == "shard 0, batch 3");
  }
}

TEST_CASE("log: a log that does not begin where it should refuses to open") {
  scratch_folder folder;
  {
    auto db = *log_db::open(options_of(folder));
    put(*db, 2, simple_batch(2, 2));
  }
  CHECK(log_db::open(options_of(folder)).error().context == "shard 0, batch 1");
}

TEST_CASE("log: batches whose offsets do not join refuse to open") {
  scratch_folder folder;
  {
    auto db = *log_db::open(options_of(folder));
    put(*db, 1, simple_batch(1, 1));
    put(*db, 2, simple_batch(2, 3));
  }
  const auto opened = log_db::open(options_of(folder));
  REQUIRE_FALSE(opened);
  CHECK(opened.error().context == "shard 0, batch 1");
}

TEST_CASE("log: a batch in another's place refuses to open") {
  scratch_folder folder;
  {
    auto db = *log_db::open(options_of(folder));
    put(*db, 1, simple_batch(1, 1));
    put(*db, 2, simple_batch(3, 2));
  }
  const auto opened = log_db::open(options_of(folder));
  REQUIRE_FALSE(opened);
  CHECK(opened.error().context == "shard 0, batch 2");
}

TEST_CASE("log: corruption in a blob file is found at open if it is near the end, else when it is read") {
  node n;
  n.must_open();
  // Larger than what open verifies: the first batches lie before that.
  const std::size_t size = 20'000;
  n.fill(1, 120, node::shard, size);
  n.now.derived->apply(node::shard, log_index{120}, {});
  REQUIRE(n.now.close());
  const auto blobs = files(n.log(), ".blob");
  REQUIRE(blobs.size() == 1);
  const auto whole = slurp(blobs[0]);

  flip(blobs[0], whole.size() - size / 2);
  const auto opened = n.open();
  REQUIRE_FALSE(opened);
  CHECK(opened.error().code == "journal_corrupt");
  CHECK(opened.error().context == "shard 1, batch 120");
  spill(blobs[0], whole);

  flip(blobs[0], size * 5 / 2);
  n.must_open();
  CHECK(n.now.log->read(node::shard, log_index{4}, 1 << 30)->size() == 117);
  const auto read = n.now.log->read(node::shard, log_index{1}, 1 << 30);
  REQUIRE_FALSE(read);
  CHECK(read.error().code == "journal_corrupt");
  CHECK(read.error().context == "shard 1, batch 3");
}

TEST_CASE("log: a file that is missing refuses to open") {
  for (const auto* ending : {".blob", ".sst"}) {
    node n;
    n.must_open();
    n.fill(1, 5);
    REQUIRE(n.now.close());
    for (const auto& path : files(n.log(), ending)) std::filesystem::remove(path);
    const auto opened = n.open();
    REQUIRE_FALSE(opened);
    CHECK(opened.error().code == "journal_corrupt");
    CHECK(describe(opened.error()).find(n.log()) != std::string::npos);
  }
}

TEST_CASE("log: keys that can't be read are no end of the log, also after its end was written anew") {
  constexpr shard_id first{0};  // the end of each shard before it could not be read either
  node n;
  n.must_open();
  n.fill(1, 20, first);
  REQUIRE(n.now.close());
  n.now = {};
  n.must_open();
  REQUIRE(n.now.log->truncate_suffix(first, log_index{11}));
  n.fill(11, 15, first);
  REQUIRE(n.now.close());
  n.now = {};
  // The newest file of keys says that 11 to 20 were deleted, and holds 11 to 15 as they are now.
  std::string newest;
  for (const auto& path : files(n.log(), ".sst"))
    if (slurp(path).find(batch_key(first, log_index{11})) != bytes::npos) newest = path;
  REQUIRE_FALSE(newest.empty());
  flip(newest, slurp(newest).find(batch_key(first, log_index{11})));
  const auto opened = n.open();
  REQUIRE_FALSE(opened);
  CHECK(opened.error().code == "journal_corrupt");
  CHECK(opened.error().context.starts_with("shard 0, batch 1"));
}

TEST_CASE("log: a new folder is durable before anything in it is") {
  node n;
  std::vector<std::string> synced;
  n.disk.set_judge([&](const fault_disk::event& e) -> fault_disk::verdict {
    if (e.what == fault_disk::step::sync) synced.push_back(e.path);
    return {};
  });
  n.must_open();
  n.disk.set_judge({});
  REQUIRE_FALSE(synced.empty());
  CHECK(synced.front() == n.folder.path);
}

TEST_CASE("log: a folder opens whose log files an earlier version has noted in RocksDB's manifest, for reading too") {
  scratch_folder folder;
  {
    auto db = *log_db::open(options_of(folder));
    put(*db, 1, simple_batch(1, 1));
  }
  {
    auto options = log_database_options(nullptr);
    options.track_and_verify_wals_in_manifest = true;
    std::vector<rocksdb::ColumnFamilyHandle*> families;
    rocksdb::DB* db = nullptr;
    REQUIRE(rocksdb::DB::Open(
                options, folder.path + "/log",
                {{rocksdb::kDefaultColumnFamilyName, batch_family_options()}, {"meta", meta_family_options()}},
                &families, &db)
                .ok());
    const auto second = simple_batch(2, 2);
    REQUIRE(db->Put({}, families[0], batch_key(only_shard, log_index{2}), second).ok());
    REQUIRE(db->Put({}, families[1], "x", "y").ok());
    // A new log file is begun, and the one before is noted: it is still needed.
    REQUIRE(db->Flush({}, families[1]).ok());
    for (auto* family : families) REQUIRE(db->DestroyColumnFamilyHandle(family).ok());
    delete db;
  }
  const auto read = log_db::open_to_read(options_of(folder));
  REQUIRE(read);
  CHECK((*read)->bounds(only_shard).last == log_index{2});
  for (int start = 0; start < 2; ++start) {
    const auto opened = log_db::open(options_of(folder));
    REQUIRE(opened);
    CHECK((*opened)->bounds(only_shard).last == log_index{2});
  }
}

TEST_CASE("log: a clean stop leaves no write-ahead log to replay") {
  node n;
  n.must_open();
  n.fill(1, 5);
  REQUIRE(n.now.close());
  CHECK(files(n.log(), ".log").empty());
  n.must_open();
  n.check_log(5);
}

TEST_CASE(
    "log: a replicated one opens though batches are corrupt, at its ends too, says which, and is whole again when they "
    "are repaired") {
  for (const std::uint64_t corrupt : {1, 5, 20}) {
    node n;
    n.must_open();
    n.fill(1, 20, node::shard, 3000);
    n.fill(1, 5, node::other);
    REQUIRE(n.now.close());
    n.now = {};
    const auto blobs = files(n.log(), ".blob");
    REQUIRE(blobs.size() == 1);
    const auto at = slurp(blobs.front()).find(simple_batch(corrupt, corrupt, 3000));
    REQUIRE(at != bytes::npos);
    flip(blobs.front(), at + 1500);
    CHECK(n.open().error().code == "journal_corrupt");
    n.opens_corrupt = true;
    n.must_open();
    CHECK(n.noted("in spite of corruption"));
    CHECK(n.now.log->bounds(node::other).sound);
    CHECK_FALSE(n.now.log->bounds(node::shard).sound);
    CHECK(n.now.log->bounds(node::shard).last == log_index{20});
    const auto seen = n.now.log->survey(node::shard, log_index{}, 1 << 20);
    REQUIRE(seen);
    CHECK(seen->corrupt == std::vector{log_index{corrupt}});
    CHECK_FALSE(n.now.log->read(node::shard, log_index{corrupt}, 1));
    CHECK(n.heard.corrupt == std::vector{log_index{corrupt}});
    REQUIRE(
        n.now.log->repair(node::shard, {{log_index{corrupt}, simple_batch(corrupt, corrupt, 3000)}}, log_index{20}));
    CHECK(n.now.log->bounds(node::shard).sound);
    n.check_log(20, node::shard, 3000);
    n.fill(21, 22, node::shard, 3000);
    REQUIRE(n.now.close());
    n.now = {};
    n.opens_corrupt = false;
    n.must_open();
    n.check_log(22, node::shard, 3000);
  }
}

}  // namespace bv::storage
